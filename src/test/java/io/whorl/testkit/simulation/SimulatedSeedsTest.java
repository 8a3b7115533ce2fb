package io.whorl.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Makes the runs of {@code mvn -Psimulate} for the seeds from 1 to {@code whorl.test.simulatedSeeds}. In a JVM of their own,
 * the JIT compiler would repeat a minute of the work that it does for the other tests of the simulator.
 */
@Tag("slow")
@Tag("background")
class SimulatedSeedsTest {
    private static final String SEEDS_PROPERTY = "whorl.test.simulatedSeeds";

    static List<Simulation> simulations() {
        return SimulationMain.simulationsFor(1, Integer.getInteger(SEEDS_PROPERTY, 0));
    }

    @Test
    @EnabledIfSystemProperty(named = SEEDS_PROPERTY, matches = ".+")
    void no_seed_violates_a_guarantee() throws Exception {
        Queue<String> output = new ConcurrentLinkedQueue<>();

        CampaignSummary summary = SimulationMain.run(simulations(), false, output::add);

        Files.write(Path.of("target", "simulated-seeds.txt"), output);
        assertThat(summary.violations())
                .withFailMessage(() -> String.join(System.lineSeparator(), output))
                .isZero();
    }
}
