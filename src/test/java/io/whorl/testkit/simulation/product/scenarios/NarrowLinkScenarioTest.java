package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.testkit.simulation.product.VirtualTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Tag("background")
class NarrowLinkScenarioTest {
    @ParameterizedTest
    @EnumSource
    void background_work_ends_on_one_megabit_and_leaves_room_for_reads(NarrowLinkScenario.BackgroundWork work) {
        VirtualTime.run(world -> new NarrowLinkScenario().run(world, work, 125_000, 10_000));
    }

    @ParameterizedTest
    @EnumSource(names = {"PULLS", "HINTS", "LISTING"})
    void large_values_cross_twenty_megabits_at_most_twice(NarrowLinkScenario.BackgroundWork work) {
        VirtualTime.run(world -> new NarrowLinkScenario().run(world, work, 2_500_000, 100_000));
    }
}
