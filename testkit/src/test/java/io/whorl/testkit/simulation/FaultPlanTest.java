package io.whorl.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FaultPlanTest {
    private static List<FaultPlan> plans(Faults faults, int nodes) {
        return LongStream.range(0, 500)
                .mapToObj(SplitMixRandom::new)
                .map(random -> FaultPlan.draw(
                        faults,
                        SimulationOptions.draw(random.fork("options"), OptionalInt.of(nodes)),
                        random.fork("faults")))
                .toList();
    }

    @Test
    void a_run_that_asks_for_lost_hosts_has_a_spare_replica_in_every_bucket() {
        for (int nodes = 2; nodes <= 5; nodes++) {
            assertThat(plans(Faults.of(FaultClass.REMOVE), nodes)).allSatisfy(plan -> {
                assertThat(plan.enabled()).containsExactly(FaultClass.REMOVE);
                assertThat(plan.options().spareNodes()).isPositive();
            });
        }
    }

    @Test
    void some_swarm_runs_may_lose_hosts_although_a_quorum_needs_every_replica() {
        assertThat(plans(Faults.swarm(), 5))
                .filteredOn(plan -> plan.enabled().contains(FaultClass.REPLACE))
                .anyMatch(plan -> plan.options().spareNodes() == 0)
                .anyMatch(FaultPlan::needsSpareReplicas);
    }

    @Test
    void a_single_node_can_leave_or_be_lost_only_if_others_may_join() {
        assertThat(plans(Faults.of(FaultClass.LEAVE, FaultClass.REMOVE), 1))
                .allMatch(plan -> plan.enabled().isEmpty());
        assertThat(plans(Faults.of(FaultClass.JOIN, FaultClass.LEAVE, FaultClass.REMOVE), 1))
                .allMatch(plan -> plan.enabled().size() == 3);
    }
}
