package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
    void a_read_quorum_and_its_witnesses_contain_a_read_quorum_however_the_move_ends() {
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= 9; id++) {
            members.add(new Member(
                    new NodeId(id),
                    new Address("host", id),
                    id % 2 == 0 ? "a" : "b",
                    1,
                    Member.MembershipStatus.ACTIVE));
        }
        Set<String> cases = new TreeSet<>();
        for (int replicas = 2; replicas <= 8; replicas++) {
            BucketDefinition bucket = new BucketDefinition(1, "values", options(replicas));
            ClusterState before = ClusterState.bootstrap(new ClusterId(1), "test", members, 16, List.of(bucket));
            for (ClusterChange change : List.of(
                    new ClusterChange.Leave(new NodeId(1)),
                    new ClusterChange.ChangeBucket("values", options(replicas - 1)),
                    new ClusterChange.ChangeBucket("values", options(replicas + 1)))) {
                ClusterState moving = before.after(change).state();
                for (Member driver : members) {
                    moving = moving.after(new ClusterChange.BeginMoves(driver.id(), 100))
                            .state();
                }
                for (Move move : moving.layout().moves()) {
                    cases.add(checkWitnesses(moving, move, "a"));
                    cases.add(checkWitnesses(moving, move, "b"));
                }
            }
        }
        assertThat(cases)
                .contains("COPYING 1 1", "COPYING 3 1", "ADDING 1 1", "ADDING 2 1", "REMOVING 2 0", "REMOVING 4 0")
                .contains("REMOVING 1 none", "REMOVING 3 none");
    }

    private static BucketOptions options(int replicas) {
        return BucketOptions.builder().replicas(replicas).build();
    }

    /** Returns the phase of the move, and the numbers of the zone's readers and witnesses. */
    private static String checkWitnesses(ClusterState moving, Move move, String zone) {
        BucketDefinition bucket = moving.bucket("values").orElseThrow();
        ReplicaSlots slots = ZoneSlots.of(moving, bucket, move.partition(), zone);
        Optional<List<NodeId>> witnesses = ZoneSlots.witnesses(moving, bucket, move.partition(), zone);
        ClusterChange.MoveId id = new ClusterChange.MoveId(move.partition(), move.startEpoch());
        for (ClusterChange end : List.of(new ClusterChange.FinishMoves(List.of(id)), new ClusterChange.AbortMove(id))) {
            ReplicaSlots after = ZoneSlots.of(moving.after(end).state(), bucket, move.partition(), zone);
            for (int bits = 1; bits < 1 << slots.readers().size(); bits++) {
                if (Integer.bitCount(bits) == slots.readQuorum() && witnesses.isPresent()) {
                    List<NodeId> responders = new ArrayList<>(witnesses.get());
                    for (int i = 0; i < slots.readers().size(); i++) {
                        if ((bits >> i & 1) != 0) {
                            responders.add(slots.readers().get(i));
                        }
                    }
                    assertThat(after.readers())
                            .as("%s with the responders %s of %s", end, responders, slots)
                            .filteredOn(responders::contains)
                            .hasSizeGreaterThanOrEqualTo(Math.max(1, after.readQuorum()));
                }
            }
        }
        return move.phase() + " " + slots.readers().size() + " "
                + witnesses.map(nodes -> "" + nodes.size()).orElse("none");
    }

    @Test
    void an_unknown_zone_has_no_slots() {
        assertThat(ZoneSlots.of(state, BUCKET, 0, "c").count()).isZero();
    }

    @Test
    void a_removed_member_does_not_become_a_reader_while_its_slot_is_being_removed() {
        ClusterState moving =
                state.after(new ClusterChange.Remove(new NodeId(5))).state();
        for (NodeId driver : state.memberIds()) {
            moving = moving.after(new ClusterChange.BeginMoves(driver, 1)).state();
        }

        assertThat(moving.layout().moves()).hasSize(1);
        assertThat(ZoneSlots.of(moving, BUCKET, 0, "b").readers()).containsExactly(new NodeId(4));
    }
}
