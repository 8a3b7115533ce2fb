package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pauses and kills the owner of a lock. Another process acquires the lock, the protected resource rejects the old
 * fencing token, and the paused owner learns that it has lost the lock.
 */
@EnabledOnOs(
        value = {OS.LINUX, OS.MAC},
        disabledReason = "processes are stopped by a signal")
@Tag("slow")
class PausedLockOwnerTest {
    private static final int NODES = 3;

    @TempDir
    Path directory;

    /** The resource that the lock protects, which rejects stale fencing tokens. */
    private static final class FencedResource {
        private long highest;

        boolean accepts(long token) {
            highest = Math.max(highest, token);
            return token == highest;
        }
    }

    @Test
    void a_fenced_resource_rejects_an_owner_that_was_paused_or_killed() throws Exception {
        FencedResource resource = new FencedResource();
        try (ProcessCluster cluster = new ProcessCluster(NODES, directory)) {
            cluster.setRequestTimeout(Duration.ofSeconds(30));
            for (int node = 0; node < NODES; node++) {
                cluster.start(node);
            }
            for (int node = 0; node < NODES; node++) {
                cluster.awaitServing(node);
            }
            long first = requestToken(cluster, 0, "acquire", "holds ");
            assertThat(resource.accepts(first)).isTrue();

            cluster.pause(0);
            long second = requestToken(cluster, 1, "acquire", "holds ");
            assertThat(second).isGreaterThan(first);
            assertThat(resource.accepts(second)).isTrue();
            cluster.resume(0);
            assertThat(requestToken(cluster, 0, "use", "writes ")).isEqualTo(first);
            assertThat(resource.accepts(first)).isFalse();
            cluster.serving(0).orElseThrow().expect("lost " + first);

            cluster.kill(1);
            long third = requestToken(cluster, 2, "acquire", "holds ");
            assertThat(third).isGreaterThan(second);
            assertThat(resource.accepts(third)).isTrue();
            assertThat(resource.accepts(second)).isFalse();
        }
    }

    private static long requestToken(ProcessCluster cluster, int node, String command, String responsePrefix) {
        ChildProcess process = cluster.serving(node).orElseThrow();
        process.send(command);
        return Long.parseLong(process.expect(responsePrefix).substring(responsePrefix.length()));
    }
}
