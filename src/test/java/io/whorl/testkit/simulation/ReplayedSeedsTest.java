package io.whorl.testkit.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Replays every seed that has ever failed, and every seed that catches a planted bug, without that bug. A change of the
 * simulator may change what a seed draws; the seed then serves as an ordinary test seed. Runs that
 * {@link SimulatedSeedsTest} makes are left out.
 */
@Tag("slow")
@Tag("background")
class ReplayedSeedsTest {
    @TestFactory
    Stream<DynamicTest> recorded_seeds_pass() throws IOException {
        Set<String> covered = new HashSet<>();
        SimulatedSeedsTest.simulations().forEach(simulation -> covered.add(simulation.command()));
        return Stream.concat(seedsThatOnceFailed(), seedsOfPlantedBugs())
                .filter(simulation -> covered.add(simulation.command()))
                .map(simulation -> DynamicTest.dynamicTest(
                        simulation.command(), () -> simulation.run().check()));
    }

    private static Stream<Simulation> seedsOfPlantedBugs() {
        return PlantedBugCatalog.entries().values().stream()
                .filter(entry -> entry.seed().isPresent())
                .map(entry -> entry.simulation(entry.seed().getAsLong()));
    }

    private static Stream<Simulation> seedsThatOnceFailed() throws IOException {
        try (InputStream file = ReplayedSeedsTest.class.getResourceAsStream("replayed-seeds.txt")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.replaceAll("#.*", "").trim())
                    .filter(line -> !line.isEmpty())
                    .map(ReplayedSeedsTest::simulation);
        }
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
