package io.whorl.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ZoneSlotsTest {
    private static final BucketDefinition BUCKET = new BucketDefinition(
            1, "values", BucketOptions.builder().replicas(5).build());

    /** Nodes 1 to 3 are in zone a, and nodes 4 and 5 in zone b. Each has a replica. */
    private final ClusterState state = ClusterState.bootstrap(
            new ClusterId(1),
            "test",
            LongStream.rangeClosed(1, 5).mapToObj(ZoneSlotsTest::member).toList(),
            1,
            List.of(BUCKET));

    private static Member member(long id) {
        return new Member(
                new NodeId(id), new Address("host", (int) id), id <= 3 ? "a" : "b", 1, Member.MembershipStatus.ACTIVE);
    }

    @Test
    void a_zone_counts_a_majority_of_its_own_slots_and_writes_to_all() {
        ReplicaSlots slots = ZoneSlots.of(state, BUCKET, 0, "a");

        assertThat(slots.readers()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(2), new NodeId(3));
        assertThat(slots.writers()).hasSize(5);
        assertThat(slots.readQuorum()).isEqualTo(2);
        assertThat(slots.writeQuorum()).isEqualTo(2);
    }

    @Test
    void the_slot_of_a_removed_member_stays_in_the_total_of_its_zone() {
        ClusterState removed =
                state.after(new ClusterChange.Remove(new NodeId(5))).state();

        ReplicaSlots slots = ZoneSlots.of(removed, BUCKET, 0, "b");

        assertThat(slots.readers()).containsExactly(new NodeId(4));
        assertThat(slots.readQuorum()).isEqualTo(2);
    }

    @Test
    void an_unknown_zone_has_no_slots() {
        assertThat(ZoneSlots.of(state, BUCKET, 0, "c").count()).isZero();
    }
}
