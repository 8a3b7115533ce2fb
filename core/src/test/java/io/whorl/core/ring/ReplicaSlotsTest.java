package io.whorl.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterChange.ChangeBucket;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.ModelQuorums;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaSlotsTest {
    /** Returns N slots, of which the last is excluded and is being rebuilt by another node. */
    private static ReplicaSlots excluded(int replicas, int readQuorum, int writeQuorum) {
        List<Slot> slots = new ArrayList<>();
        for (int i = 1; i < replicas; i++) {
            slots.add(Slot.stable(new NodeId(i)));
        }
        slots.add(Slot.excluded(List.of(new NodeId(99))));
        return new ReplicaSlots(slots, readQuorum, writeQuorum);
    }

    @Test
    void an_excluded_slot_is_rebuilt_from_enough_sources_to_see_every_acknowledged_write() {
        for (int n = 2; n <= 7; n++) {
            for (int r = 1; r <= n; r++) {
                for (int w = 1; w <= n; w++) {
                    int sources = excluded(n, r, w).sourcesForRebuild(n - 1);
                    // The excluded node may be one of the W nodes that stored the write.
                    assertThat(sources == n - 1 || sources + (w - 1) > n - 1).isTrue();
                    assertThat(sources == n - 1 || sources >= r).isTrue();
                }
            }
        }
    }

    /** The larger W applies while N grows. The smaller W applies from the epoch in which the added slot counts. */
    @Test
    void an_added_slot_needs_a_witness_if_it_alone_can_acknowledge_a_write_once_it_counts() {
        List<Member> members = RingFixtures.members(3, new SplittableRandom(1));
        ClusterState state = ClusterState.bootstrap(
                        new ClusterId(7),
                        "raised",
                        members,
                        1,
                        List.of(new BucketDefinition(1, "bucket", new ModelQuorums(2, 2, 2).options())))
                .after(new ChangeBucket("bucket", new ModelQuorums(3, 3, 1).options()))
                .state();
        NodeId added = state.ring().preferenceList(0).get(2);
        state = state.after(new ClusterChange.BeginMoves(added, 1)).state();
        Move move = state.layout().move(0).orElseThrow();
        BucketDefinition bucket = state.bucket(1).orElseThrow();
        ReplicaSlots before = state.slots(bucket, 0);
        ReplicaSlots after = state.after(new ClusterChange.FinishMoves(
                        List.of(new ClusterChange.MoveId(move.partition(), move.startEpoch()))))
                .state()
                .slots(bucket, 0);

        assertThat(move.phase()).isEqualTo(MovePhase.ADDING);
        assertThat(before.writeQuorum()).isEqualTo(2);
        assertThat(after.writeQuorum()).isEqualTo(1);
        assertThat(before.witnessesForAddition(bucket.options().writeQuorum())).isEqualTo(1);
    }

    @Test
    void a_local_write_is_also_sent_to_the_other_zones() {
        List<NodeId> all = List.of(new NodeId(1), new NodeId(2));

        assertThat(ReplicaSlots.withMajorities(List.of(Slot.stable(all.get(0))), all)
                        .writers())
                .isEqualTo(all);
    }

    @Test
    void a_write_quorum_and_the_sources_of_a_new_replica_overlap_in_a_zone_of_four() {
        List<Slot> stable = IntStream.rangeClosed(1, 4)
                .mapToObj(i -> Slot.stable(new NodeId(i)))
                .toList();

        ReplicaSlots slots = ReplicaSlots.withMajorities(stable, List.of());

        assertThat(slots.writeQuorum()).isEqualTo(3);
        assertThat(slots.sourcesInZone(new NodeId(1))).isEqualTo(3);
        assertThat(slots.sourcesForAddition()).isEqualTo(3);
    }
}
