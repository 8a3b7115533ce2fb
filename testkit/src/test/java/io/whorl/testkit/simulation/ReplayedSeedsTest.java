package io.whorl.testkit.simulation;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Replays every seed that has ever failed. A change of the simulator may change what a seed draws; the seed then serves
 * as an ordinary test seed.
 */
@Tag("slow")
@Tag("background")
class ReplayedSeedsTest {

    @TestFactory
    Stream<DynamicTest> seeds_that_once_failed_pass() {
        return RecordedSeeds.lines("replayed-seeds.txt").stream()
                .map(line -> DynamicTest.dynamicTest(
                        line, () -> simulation(line).run().check()));
    }

    private static Simulation simulation(String line) {
        String[] parts = line.split("\\s+");
        int colon = parts[0].indexOf(':');
        Simulation simulation = Simulation.seed(Long.parseLong(parts[0].substring(colon + 1)));
        return (colon < 0 ? simulation : simulation.scenario(parts[0].substring(0, colon)))
                .lasting(Duration.ofMillis(Math.round(Double.parseDouble(parts[1]) * 60_000)))
                .faults(Faults.parse(parts[2]));
    }
}
