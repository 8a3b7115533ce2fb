package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.history.HistoryCheck;
import io.whorl.history.HistoryEntry;
import io.whorl.history.HistoryEntry.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs five processes under load, repeatedly kills them with SIGKILL and pauses them with SIGSTOP, and cuts, delays and
 * resets their links. The system property {@code whorl.test.cycles} sets the number of kills, 10 by default;
 * {@code whorl.test.seed} selects different faults.
 */
@EnabledOnOs(
        value = {OS.LINUX, OS.MAC},
        disabledReason = "pausing a process requires SIGSTOP")
@Tag("slow")
class KilledProcessTest {
    private static final int NODES = 5;
    private static final int REPLICAS = 3;
    private static final int CLIENTS = 10;
    private static final int CYCLES = Integer.getInteger("whorl.test.cycles", 10);
    private static final long SEED = Long.getLong("whorl.test.seed", 1);
    /** In this cycle of every ten, all nodes are killed at the same time. */
    private static final int KILL_ALL_CYCLE = 6;

    private static final int CYCLES_PER_REPORT = 20;
    private static final int PROGRESS_OPERATIONS = 40;

    @TempDir
    Path directory;

    @Test
    void no_acknowledged_write_is_lost_when_processes_are_killed_paused_and_partitioned() throws Exception {
        SplittableRandom random = new SplittableRandom(SEED);
        long start = System.nanoTime();
        try (ProcessCluster cluster = new ProcessCluster(NODES, directory)) {
            for (int i = 0; i < NODES; i++) {
                cluster.start(i);
            }
            for (int i = 0; i < NODES; i++) {
                cluster.awaitServing(i);
            }
            LoadDriver load = new LoadDriver(cluster);
            ProcessFaults faults = new ProcessFaults(cluster, random.split());
            load.start("c", CLIENTS, random.split());
            load.awaitProgress(PROGRESS_OPERATIONS);
            for (int cycle = 0; cycle < CYCLES; cycle++) {
                cycle(cycle, cluster, load, faults, random);
                if ((cycle + 1) % CYCLES_PER_REPORT == 0) {
                    System.out.printf("kill -9: %d of %d cycles%n", cycle + 1, CYCLES);
                }
            }
            load.awaitProgress(PROGRESS_OPERATIONS);
            load.stop();
            cluster.awaitEqualReplicas(REPLICAS);
            List<HistoryEntry> history = load.history();
            assertThat(HistoryCheck.violations(history, LoadDriver.read(load.keys(), cluster)))
                    .as("with -Dwhorl.test.seed=%d", SEED)
                    .isEmpty();
            report(history, faults, Duration.ofNanos(System.nanoTime() - start));
        }
    }

    private static void cycle(
            int cycle, ProcessCluster cluster, LoadDriver load, ProcessFaults faults, SplittableRandom random)
            throws Exception {
        int victim = random.nextInt(NODES);
        boolean killAll = cycle % 10 == KILL_ALL_CYCLE;
        faults.begin(cycle, victim);
        load.awaitProgress(PROGRESS_OPERATIONS);
        for (int i = 0; i < NODES; i++) {
            if (killAll || i == victim) {
                cluster.kill(i);
            }
        }
        if (!killAll) {
            load.awaitProgress(PROGRESS_OPERATIONS);
        }
        boolean healFirst = killAll || random.nextBoolean();
        if (healFirst) {
            faults.end();
        }
        load.throttle();
        for (int i = 0; i < NODES; i++) {
            if (killAll || i == victim) {
                cluster.start(i);
            }
        }
        for (int i = 0; i < NODES; i++) {
            if (killAll || i == victim) {
                cluster.awaitServing(i);
            }
        }
        load.awaitProgress(PROGRESS_OPERATIONS);
        faults.end();
    }

    private static void report(List<HistoryEntry> history, ProcessFaults faults, Duration elapsed) {
        long acknowledged = count(history, Outcome.ACKNOWLEDGED);
        System.out.printf(
                "kill -9: %d cycles over %d processes in %d s, faults %s; %d operations, of which %d acknowledged,"
                        + " %d unknown, %d rejected; none lost%n",
                CYCLES,
                NODES,
                elapsed.toSeconds(),
                faults.injected(),
                history.size(),
                acknowledged,
                count(history, Outcome.UNKNOWN),
                count(history, Outcome.NOT_APPLIED));
        assertThat(acknowledged)
                .as("most operations must succeed for the test to be meaningful")
                .isGreaterThan(history.size() / 2);
        if (CYCLES >= ProcessFaults.ProcessFaultType.values().length) {
            assertThat(faults.injected())
                    .as("every type of fault was injected")
                    .containsOnlyKeys(ProcessFaults.ProcessFaultType.values());
        }
    }

    private static long count(List<HistoryEntry> history, Outcome outcome) {
        return history.stream()
                .filter(operation -> operation.outcome() == outcome)
                .count();
    }
}
