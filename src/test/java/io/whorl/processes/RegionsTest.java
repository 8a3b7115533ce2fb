package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.history.HistoryCheck;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two regions of two processes each. */
@Tag("slow")
class RegionsTest {
    private static final int NODES = 4;
    private static final int REPLICAS = 3;
    private static final Duration CUT = Duration.ofSeconds(Long.getLong("whorl.test.cutSeconds", 2));

    @TempDir
    Path directory;

    private ProcessCluster twoRegions() throws Exception {
        ProcessCluster cluster = new ProcessCluster(NODES, NODES, directory);
        for (int node = 0; node < NODES; node++) {
            cluster.setZone(node, node < NODES / 2 ? "berlin" : "paris");
        }
        return cluster;
    }

    /** Sends all requests to the nodes of the current region. */
    private record CurrentRegion(ProcessCluster cluster, AtomicInteger region) implements RequestTargets {
        @Override
        public int size() {
            return NODES / 2;
        }

        @Override
        public Optional<ChildProcess> serving(int node) {
            return cluster.serving(region.get() * size() + node);
        }
    }

    @Test
    void both_regions_write_through_a_cut_and_end_equal_with_nothing_lost() throws Exception {
        try (ProcessCluster cluster = twoRegions()) {
            cluster.startUntilServing(0, 1, 2, 3);
            cluster.awaitNextMayStop(0);
            for (int berlin : List.of(0, 1)) {
                for (int paris : List.of(2, 3)) {
                    cluster.proxy().link(berlin, paris).cut();
                    cluster.proxy().link(paris, berlin).cut();
                }
            }

            AtomicInteger region = new AtomicInteger();
            LoadDriver load = new LoadDriver(new CurrentRegion(cluster, region));
            load.start("c", NODES, new SplittableRandom(1));
            long end = System.nanoTime() + CUT.toNanos();
            do {
                for (int next = 0; next < 2; next++) {
                    region.set(next);
                    load.awaitProgress(60);
                }
            } while (System.nanoTime() - end < 0);
            load.stop();

            cluster.proxy().heal();
            cluster.awaitEqualReplicas(REPLICAS);
            assertThat(HistoryCheck.violations(load.history(), LoadDriver.read(load.keys(), cluster)))
                    .isEmpty();
        }
    }
}
