package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.scenarios.DeploymentScenario.DeploymentStep;
import io.whorl.testkit.simulation.product.scenarios.DeploymentScenario.InstanceKind;
import java.util.Collections;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Takes each step of the scenario without faults, so that none depends on the luck of the seeds. */
@Tag("slow")
@Tag("background")
class DeploymentScenarioTest {
    @ParameterizedTest
    @EnumSource
    void three_ephemeral_instances_need_no_operator(DeploymentStep step) {
        deploy(InstanceKind.EPHEMERAL_ON_DISK, 3, step, 1);
    }

    @Test
    void a_quarter_of_eight_instances_is_replaced_at_once() {
        deploy(InstanceKind.EPHEMERAL_IN_MEMORY, 8, DeploymentStep.TWO_AT_ONCE, 4);
    }

    @Test
    void five_instances_shrink_to_one_and_grow_again() {
        deploy(InstanceKind.EPHEMERAL_IN_MEMORY, 5, DeploymentStep.DOWN_TO_ONE_AND_UP, 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"NEW_FIRST", "OLD_FIRST"})
    void instances_without_a_directory_are_replaced_without_the_option(DeploymentStep step) {
        deploy(InstanceKind.PLAIN_IN_MEMORY, 3, step, 4);
    }

    private static void deploy(InstanceKind kind, int size, DeploymentStep step, int times) {
        VirtualTime.run(world ->
                new DeploymentScenario().deploy(world, kind, size, Set.of(), Collections.nCopies(times, step)));
    }
}
