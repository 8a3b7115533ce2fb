package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a rolling restart of three processes under load. */
@Tag("slow")
class RollingRestartTest {
    private static final int NODES = 3;

    @TempDir
    Path directory;

    @Test
    void no_request_fails_and_no_warning_or_error_is_logged() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(NODES, directory);
                RollingRestartDriver load = new RollingRestartDriver(cluster)) {
            cluster.keepLogs();
            load.start();
            for (int node = 0; node < NODES; node++) {
                load.restart(node);
            }

            assertThat(load.stopAndGetFailures()).isEmpty();
            List<String> logged = cluster.logLines();
            assertThat(logged)
                    .filteredOn(line -> line.endsWith(" has closed"))
                    .as("each restart is logged by every other node")
                    .hasSize(NODES * (NODES - 1));
            assertThat(logged)
                    // This warning reports a stalled machine and is unrelated to the restart.
                    .filteredOn(line -> !line.contains(" has not run for "))
                    .noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
        }
    }
}
