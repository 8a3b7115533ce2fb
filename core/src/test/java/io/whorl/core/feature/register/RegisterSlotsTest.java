package io.whorl.core.feature.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.testing.OnePartitionFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegisterSlotsTest extends OnePartitionFixture {

    @Test
    void a_slot_that_is_rebuilt_counts_toward_the_total_but_does_not_vote() {
        start(5, BucketOptions.builder().linearizable().replicas(4).build());
        beginMove(new ClusterChange.Remove(nodes.get(0).id()));

        RegisterSlots slots = RegisterSlots.of(state, bucket, 0);

        assertThat(slots.isMajority(node -> !node.equals(nodes.get(1).id()))).isFalse();
        assertThat(slots.isMajority(slots.completeNodes()::contains)).isTrue();
    }

    @Test
    void the_survivor_of_two_slots_has_been_in_every_majority() {
        RegisterSlots slots = new RegisterSlots(
                1,
                List.of(
                        new RegisterSlots.RegisterSlot(RegisterSlots.SlotStatus.COMPLETE, List.of(new NodeId(1))),
                        new RegisterSlots.RegisterSlot(RegisterSlots.SlotStatus.ABANDONED, List.of())));

        assertThat(slots.abandonsMajority()).isFalse();
    }
}
