package io.whorl.testkit.simulation;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs every seed that catches a planted bug without that bug, to show that the bug is what makes it fail. Runs that
 * {@link SimulatedSeedsTest} makes are left out.
 */
@Tag("slow")
@Tag("background")
class PlantedBugControlTest {
    @TestFactory
    Stream<DynamicTest> recorded_seeds_pass_without_their_bugs() {
        Set<String> covered = new HashSet<>();
        SimulatedSeedsTest.simulations().forEach(simulation -> covered.add(simulation.command()));
        return seedsOfPlantedBugs()
                .filter(simulation -> covered.add(simulation.command()))
                .map(simulation -> DynamicTest.dynamicTest(
                        simulation.command(), () -> simulation.run().check()));
    }

    private static Stream<Simulation> seedsOfPlantedBugs() {
        return PlantedBugCatalog.entries().values().stream()
                .filter(entry -> entry.seed().isPresent())
                .map(entry -> entry.simulation(entry.seed().getAsLong()));
    }
}
