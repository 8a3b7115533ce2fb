package io.whorl.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays the deployments in which a member goes just as its successor arrives. Few seeds have that timing. */
@Tag("slow")
@Tag("background")
class DeploymentSeedsTest {

    @ParameterizedTest
    @ValueSource(longs = {4311175, 4306235})
    void a_client_that_knows_only_a_leaving_member_waits_for_its_successor(long seed) {
        assertClean(seed);
    }

    @Test
    void a_node_without_a_directory_is_not_ready_while_its_predecessor_is_closing() {
        assertClean(4311178);
    }

    private static void assertClean(long seed) {
        assertThat(Simulation.seed(seed).scenario("deployment").run().violations())
                .isEmpty();
    }
}
