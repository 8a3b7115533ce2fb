package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.handoff.HintBudget;
import io.whorl.core.handoff.HintOptions;
import io.whorl.core.handoff.HintStore;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.meter.Meters;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.RetiredIncarnations;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests actor retirement on a lane whose disk is full. */
class LaneRetirementTest {
    private static final long INCARNATION = 1;
    private static final RetirementState FROZEN = new RetirementState(
            RetiredIncarnations.none(), Optional.of(new RetirementState.Freeze(7, List.of(INCARNATION), List.of())));
    private static final RetirementState RETIRED =
            new RetirementState(RetiredIncarnations.none().with(7, List.of(INCARNATION)), Optional.empty());

    private final TestStorage storage = new TestStorage();
    private final Replica replica = Replica.create(
            new ReplicaId(1, 0),
            new BucketDefinition(1, "b", BucketOptions.defaults()),
            storage,
            new Actor(INCARNATION, 0, ActorRole.REPLICA),
            RetiredIncarnations.none(),
            PlantedBugs.NONE);
    private final LaneRetirement lane = lane();

    private LaneRetirement lane() {
        ReplicaRegistry replicas = new ReplicaRegistry(id -> {});
        replicas.add(replica);
        replica.write(new byte[] {1}, Mutation.put(new byte[] {2}, 0), 1);
        HintBudget budget = new HintBudget(HintOptions.DEFAULT, delta -> true);
        HintStore hints = new HintStore(storage, budget, 2, partition -> true, new Meters(1), PlantedBugs.NONE);
        return new LaneRetirement(replicas, hints, PlantedBugs.NONE);
    }

    @Test
    void gives_no_report_if_the_report_cannot_be_stored() {
        lane.adopt(FROZEN);
        storage.full = true;
        assertThat(lane.report(7, List.of())).isEmpty();
        storage.full = false;
        assertThat(lane.report(7, List.of()).orElseThrow()).hasSize(1);
    }

    @Test
    void replicas_apply_a_retirement_once_there_is_space_without_another_cluster_state() {
        lane.adopt(FROZEN);
        lane.report(7, List.of());
        storage.full = true;
        lane.adopt(RETIRED);
        assertThat(lane.retryUnfinished(false)).isTrue();
        assertThat(replica.seen().retiredThrough()).isZero();
        storage.full = false;
        assertThat(lane.retryUnfinished(true)).isFalse();
        assertThat(replica.seen().retiredThrough()).isEqualTo(7);
    }
}
