package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the scenario at its longest round trip. */
@Tag("slow")
@Tag("background")
class ContentionScenarioTest {
    @Test
    void every_caller_succeeds_with_round_trips_of_300_ms() {
        VirtualTime.run(world -> new ContentionScenario().run(world, Duration.ofMillis(300)));
    }
}
