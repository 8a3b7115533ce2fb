package io.whorl.testkit.simulation.product.scenarios;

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
        VirtualTime.run(world -> new ProgressScenario().run(world, ROUND_TRIP, false));
    }

    @Test
    void a_distant_caller_succeeds_among_near_rivals() {
        VirtualTime.run(world -> new ProgressScenario().run(world, ROUND_TRIP, true));
    }
}
