package io.whorl.server;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadyFileTest {
    @Test
    void only_a_new_ephemeral_node_waits_beyond_the_timeout(@TempDir Path directory) {
        try (ReservedPorts ports = new ReservedPorts(3);
                Whorl permanent = node(ports, 0).start();
                Whorl newcomer = node(ports, 1)
                        .contactPoints(permanent.address())
                        .ephemeral(true)
                        .start()) {
            WhorlBuilder absent =
                    node(ports, 2).contactPoints(permanent.address()).dataDirectory(directory.resolve("data"));
            absent.start().close();
            await().until(() -> newcomer.members().stream().anyMatch(member -> !member.reachable()));

            ReadyFile.prepare(directory.resolve("newcomer"), Duration.ZERO).createWhenNextMayStop(newcomer);
            ReadyFile.prepare(directory.resolve("permanent"), Duration.ZERO).createWhenNextMayStop(permanent);
            await().until(() -> Files.exists(directory.resolve("permanent")));
            assertThat(directory.resolve("newcomer")).doesNotExist();

            Whorl returned = absent.start();
            try (returned;
                    newcomer) {
                await().until(() -> Files.exists(directory.resolve("newcomer")));
            }
        }
    }

    @Test
    void the_file_of_a_killed_process_does_not_make_the_next_one_ready(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("ready"));

        ReadyFile.prepare(file, Duration.ZERO);

        assertThat(file).doesNotExist();
    }

    @Test
    void a_server_that_stops_is_not_ready_and_does_not_become_so(@TempDir Path directory) {
        Path file = directory.resolve("ready");
        try (Whorl node = Whorl.builder().partitions(1).start()) {
            assertThat(node.nextMayStop()).succeedsWithin(Waits.LIMIT);
            ReadyFile ready = ReadyFile.prepare(file, Waits.LIMIT);
            ready.createWhenNextMayStop(node);
            assertThat(file).exists();

            ready.close();
            ready.createWhenNextMayStop(node);

            assertThat(file).doesNotExist();
        }
    }

    private static WhorlBuilder node(ReservedPorts ports, int index) {
        return Whorl.builder().listen("127.0.0.1", ports.port(index)).partitions(4);
    }
}
