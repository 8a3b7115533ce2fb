package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.testing.OnePartitionFixture;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlotViewTest extends OnePartitionFixture {

    @Test
    void the_former_read_quorum_applies_until_the_number_of_replicas_has_changed() {
        start(3, BucketOptions.defaults());

        apply(new ClusterChange.ChangeBucket("b0", quorums(1, 1, 1)));

        assertThat(state.slots(state.bucket("b0").orElseThrow(), 0).readQuorum())
                .isEqualTo(2);
    }

    @Test
    void half_of_the_slots_are_no_majority() {
        start(3, quorums(2, 1, 2));
        assertThat(new SlotView(state, bucket, 0).hasCompleteMajority()).isTrue();

        apply(new ClusterChange.Remove(nodes.get(0).id()));

        assertThat(new SlotView(state, bucket, 0).hasCompleteMajority()).isFalse();
    }

    @Test
    void a_slot_that_its_own_owner_rebuilds_is_affected_by_that_move() {
        start(3, BucketOptions.defaults());
        Optional<NodeId> owner = Optional.of(nodes.get(0).id());

        Move rebuild = new Move(0, 0, 0, MovePhase.EXCLUDED, owner, owner, state.epoch());

        assertThat(state.isAffected(bucket, rebuild)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_local_read_does_not_ask_the_former_owner_of_a_lost_slot(boolean isRebuilt) {
        zones = 2;
        start(isRebuilt ? 5 : 4, quorums(4, 2, 3));
        NodeId lost = nodes.get(0).id();

        beginMove(new ClusterChange.Remove(lost));

        assertThat(move().phase()).isEqualTo(isRebuilt ? MovePhase.EXCLUDED : MovePhase.REMOVING_LOST);
        assertThat(ZoneSlots.of(state, bucket, 0, state.zoneOf(lost)).readers()).doesNotContain(lost);
    }
}
