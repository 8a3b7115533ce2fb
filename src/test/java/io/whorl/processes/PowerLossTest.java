package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.history.HistoryCheck;
import io.whorl.history.HistoryEntry;
import io.whorl.history.HistoryEntry.Outcome;
import io.whorl.processes.PowerLossMachine.Flushes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly cuts the power of all nodes at the same instant, under load. The system property
 * {@code whorl.test.powerLosses} sets the number of power losses, 10 by default; {@code whorl.test.seed} varies their
 * timing and the unsynced data that survives.
 */
@EnabledOnOs(
        value = {OS.LINUX, OS.MAC},
        disabledReason = "the file contents after a kill are known only on these systems")
@Tag("slow")
class PowerLossTest {
    private static final int LOSSES = Integer.getInteger("whorl.test.powerLosses", 10);
    private static final long SEED = Long.getLong("whorl.test.seed", 1);
    private static final int CLIENTS = 8;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final List<HistoryEntry> history = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void writes_acknowledged_after_fsync_survive_a_power_loss_on_all_nodes() throws Exception {
        long start = System.nanoTime();
        try (PowerLossMachine machine = new PowerLossMachine(directory, random.split(), Flushes.EVERY_SECOND_START)) {
            machine.start();
            for (int loss = 0; loss < LOSSES; loss++) {
                LoadDriver load = new LoadDriver(machine);
                load.start("p" + loss + "-", CLIENTS, random.split());
                load.awaitProgress(random.nextInt(50, 600));
                machine.losePower(DiskImage.SurvivingData.ANY);
                stopAndRecord(load);
                machine.start();
                assertThat(violations(machine, load.keys()))
                        .as("after loss %d with -Dwhorl.test.seed=%d", loss, SEED)
                        .isEmpty();
            }
            Set<String> all = history.stream().map(HistoryEntry::key).collect(Collectors.toCollection(TreeSet::new));
            assertThat(violations(machine, all))
                    .as("in the end, with -Dwhorl.test.seed=%d", SEED)
                    .isEmpty();
            report(machine, Duration.ofNanos(System.nanoTime() - start));
        }
    }

    @Test
    void detects_lost_writes_if_fsync_is_skipped() throws Exception {
        try (PowerLossMachine machine = new PowerLossMachine(directory, random.split(), Flushes.NEVER)) {
            machine.start();
            LoadDriver load = skipSyncsUnderLoad(machine);
            machine.losePower(DiskImage.SurvivingData.SYNCED_WITH_OLD_MARK);
            stopAndRecord(load);
            machine.start();
            List<String> violations = violations(machine, load.keys());
            assertThat(violations).anyMatch(violation -> violation.startsWith("lost: "));
            System.out.printf("power loss without fsync: %d violations, as expected%n", violations.size());
        }
    }

    @Test
    void a_node_does_not_start_on_a_disk_that_lost_synced_data() throws Exception {
        try (PowerLossMachine machine = new PowerLossMachine(directory, random.split(), Flushes.NEVER)) {
            machine.start();
            LoadDriver load = skipSyncsUnderLoad(machine);
            machine.losePower(DiskImage.SurvivingData.SYNCED_WITH_NEW_MARK);
            stopAndRecord(load);
            machine.launch();
            assertThat(machine.process().expect("could not start")).contains("lost batches that had been synced");
        }
    }

    private LoadDriver skipSyncsUnderLoad(PowerLossMachine machine) throws IOException {
        LoadDriver load = new LoadDriver(machine);
        load.start("p-", CLIENTS, random.split());
        load.awaitProgress(50);
        machine.skipSyncs();
        load.awaitProgress(500);
        return load;
    }

    private void stopAndRecord(LoadDriver load) throws InterruptedException {
        load.stop();
        history.addAll(load.history());
    }

    private List<String> violations(PowerLossMachine machine, Set<String> keys) throws Exception {
        List<HistoryEntry> relevant = history.stream()
                .filter(operation -> keys.contains(operation.key()))
                .toList();
        return HistoryCheck.violations(relevant, LoadDriver.read(keys, machine));
    }

    private void report(PowerLossMachine machine, Duration elapsed) {
        long acknowledged = history.stream()
                .filter(operation -> operation.outcome() == Outcome.ACKNOWLEDGED)
                .count();
        System.out.printf(
                "power loss: %d times in %d s, %d unsynced bytes lost, %d logs torn; %d of %d operations acknowledged,"
                        + " none lost%n",
                LOSSES, elapsed.toSeconds(), machine.droppedBytes(), machine.tornLogs(), acknowledged, history.size());
        assertThat(machine.droppedBytes())
                .as("unsynced bytes must be lost for the test to be meaningful")
                .isPositive();
    }
}
