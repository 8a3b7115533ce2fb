package io.whorl.spring;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.DefaultApplicationArguments;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class RollingRestartGateTest {
    @Test
    void only_a_new_ephemeral_instance_waits_beyond_the_timeout(@TempDir Path directory, CapturedOutput output) {
        try (ReservedPorts ports = new ReservedPorts(3);
                Whorl permanent = node(ports, 0).start();
                Whorl newcomer = node(ports, 1)
                        .contactPoints(permanent.address())
                        .ephemeral(true)
                        .start()) {
            WhorlBuilder absent =
                    node(ports, 2).contactPoints(permanent.address()).dataDirectory(directory);
            absent.start().close();
            await().until(() -> newcomer.members().stream().anyMatch(member -> !member.reachable()));

            FutureTask<Void> waiting = pass(newcomer);
            await().until(() -> waiting.isDone() || output.getAll().contains("The application stays unready"));
            assertThat(pass(permanent)).succeedsWithin(Waits.LIMIT);
            assertThat(waiting).isNotDone();

            Whorl returned = absent.start();
            try (returned;
                    newcomer) {
                assertThat(waiting).succeedsWithin(Waits.LIMIT);
            }
        }
    }

    private static WhorlBuilder node(ReservedPorts ports, int index) {
        return Whorl.builder().listen("127.0.0.1", ports.port(index)).partitions(4);
    }

    private static FutureTask<Void> pass(Whorl node) {
        RollingRestartGate gate = new RollingRestartGate(node, Duration.ofMillis(1));
        FutureTask<Void> passed = new FutureTask<>(() -> gate.run(new DefaultApplicationArguments()), null);
        new Thread(passed).start();
        return passed;
    }
}
