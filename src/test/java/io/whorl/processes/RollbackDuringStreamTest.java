package io.whorl.processes;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a joining node between two pages of a stream, and lets the last release continue with its directory. */
@Tag("slow")
class RollbackDuringStreamTest {
    private static final int SOURCE = 0;
    private static final int JOINER = 1;
    private static final int KEYS = 160;
    private static final long BYTES_PER_SECOND = 1 << 20;

    /** So large that each partition needs several pages. */
    private static final String PADDING = "x".repeat(64 << 10);

    @TempDir
    Path directory;

    @Test
    void the_released_version_completes_a_join_that_this_version_began() throws Exception {
        String released = ReleasedVersion.THIRD.classPath();
        try (ProcessCluster cluster = new ProcessCluster(2, 1, directory)) {
            cluster.connectDirectly();
            cluster.startUntilServing(SOURCE);
            for (int key = 0; key < KEYS; key++) {
                request(cluster, SOURCE, "put", "key-" + key, value(key), "-");
            }
            cluster.setMoveBandwidth(JOINER, BYTES_PER_SECOND);
            cluster.startUntilServing(JOINER);
            await("a page of a stream").until(() -> cluster.repairedEntries(JOINER) > 0);

            cluster.kill(JOINER);
            cluster.setClassPath(JOINER, released);
            cluster.startUntilServing(JOINER);
            await("the end of the join")
                    .until(() -> cluster.rebalanceView(SOURCE), now -> now.members() == 2 && now.stable());

            cluster.awaitEqualReplicas(2);
            for (int key = 0; key < KEYS; key++) {
                List<String> response = request(cluster, JOINER, "fetch", "key-" + key);
                assertThat(response.subList(2, response.size()).equals(List.of(value(key))))
                        .as("key %d has exactly its value", key)
                        .isTrue();
            }
        }
    }

    private static String value(int key) {
        return key + PADDING;
    }

    /** Returns the words of the response. Retries, because the first requests of a process may time out. */
    private static List<String> request(ProcessCluster cluster, int node, String command, String... arguments) {
        ChildProcess process = cluster.serving(node).orElseThrow();
        String response = await("a successful " + command)
                .until(() -> process.request(command, arguments).join().orElseThrow(), text -> text.startsWith("ok"));
        return List.of(response.split(" "));
    }
}
