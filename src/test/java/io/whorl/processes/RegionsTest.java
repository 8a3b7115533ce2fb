package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.history.HistoryCheck;
import io.whorl.history.HistoryEntry;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two regions of two processes each, whose requests use local quorums. */
@Tag("slow")
class RegionsTest {
    private static final int NODES = 4;
    private static final int REPLICAS = 3;
    private static final int PROGRESS_OPERATIONS = 60;
    private static final Duration CUT = Duration.ofSeconds(Long.getLong("whorl.test.cutSeconds", 2));

    @TempDir
    Path directory;

    private ProcessCluster twoRegions() throws Exception {
        ProcessCluster cluster = new ProcessCluster(NODES, NODES, directory);
        for (int node = 0; node < NODES; node++) {
            cluster.setLocalZone(node, node < NODES / 2 ? "berlin" : "paris");
        }
        // A request that waited for the other region would stall the test, instead of failing unnoticed.
        cluster.setRequestTimeout(Waits.LIMIT);
        return cluster;
    }

    /** The nodes of one region. */
    private record RegionTargets(ProcessCluster cluster, int region) implements RequestTargets {
        @Override
        public int size() {
            return NODES / 2;
        }

        @Override
        public Optional<ChildProcess> serving(int node) {
            return cluster.serving(region * size() + node);
        }
    }

    @Test
    void both_regions_write_through_a_cut_and_end_equal_with_nothing_lost() throws Exception {
        try (ProcessCluster cluster = twoRegions()) {
            cluster.startUntilServing(0, 1, 2, 3);
            cluster.awaitNextMayStop(0);
            List<LoadDriver> loads = new ArrayList<>();
            for (int region = 0; region < 2; region++) {
                loads.add(new LoadDriver(new RegionTargets(cluster, region)));
                loads.get(region).start("region" + region + "c", NODES / 2, new SplittableRandom(region));
            }
            loads.forEach(load -> load.awaitProgress(PROGRESS_OPERATIONS));

            cut(cluster);
            long start = System.nanoTime();
            do {
                loads.forEach(load -> load.awaitProgress(PROGRESS_OPERATIONS));
            } while (System.nanoTime() - start < CUT.toNanos());
            long end = System.nanoTime();
            cluster.proxy().heal();

            List<HistoryEntry> history = new ArrayList<>();
            Set<String> keys = new TreeSet<>();
            for (LoadDriver load : loads) {
                load.stop();
                assertAllSucceeded(load.history().stream()
                        .filter(entry -> entry.startNanos() >= start && entry.startNanos() < end)
                        .toList());
                history.addAll(load.history());
                keys.addAll(load.keys());
            }
            cluster.awaitEqualReplicas(REPLICAS);
            assertThat(HistoryCheck.violations(history, LoadDriver.read(keys, cluster)))
                    .isEmpty();
        }
    }

    private static void cut(ProcessCluster cluster) {
        for (int berlin : List.of(0, 1)) {
            for (int paris : List.of(2, 3)) {
                cluster.proxy().link(berlin, paris).cut();
                cluster.proxy().link(paris, berlin).cut();
            }
        }
    }

    private static void assertAllSucceeded(List<HistoryEntry> duringCut) {
        long writes = duringCut.stream()
                .filter(entry -> entry.action() instanceof HistoryEntry.Write)
                .count();
        System.out.printf("regions: %d requests, %d of them writes, in a cut of %s%n", duringCut.size(), writes, CUT);
        assertThat(writes).isPositive();
        assertThat(duringCut)
                .filteredOn(entry -> entry.outcome() != HistoryEntry.Outcome.ACKNOWLEDGED)
                .isEmpty();
    }
}
