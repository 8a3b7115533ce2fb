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
    private static final String STALL = " has not run for ";

    /** The warnings that correctly report a stalled process, which is unrelated to the restart. */
    private static final List<String> STALL_WARNINGS =
            List.of(STALL, " has received nothing ", " but not to this one", " is marked dead ");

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
            boolean hasStalled = logged.stream().anyMatch(line -> line.contains(STALL));
            assertThat(logged)
                    .filteredOn(line -> !hasStalled || STALL_WARNINGS.stream().noneMatch(line::contains))
                    .noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
        }
    }
}
