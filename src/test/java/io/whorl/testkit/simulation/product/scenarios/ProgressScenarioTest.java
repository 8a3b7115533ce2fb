package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.testkit.simulation.product.ProgressLoad.DistantPart;
import io.whorl.testkit.simulation.product.ProgressLoad.LoadLayout;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the scenario at its longest round trip. */
@Tag("slow")
@Tag("background")
class ProgressScenarioTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(300);

    @Test
    void every_caller_succeeds_if_all_nodes_are_far_apart() {
        VirtualTime.run(
                world -> new ProgressScenario().run(world, new LoadLayout(3, 1, DistantPart.ALL_NODES, ROUND_TRIP)));
    }

    @Test
    void a_distant_caller_succeeds_among_near_rivals() {
        VirtualTime.run(
                world -> new ProgressScenario().run(world, new LoadLayout(4, 1, DistantPart.ONE_NODE, ROUND_TRIP)));
    }
}
