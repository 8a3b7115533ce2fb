package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.RingFixtures;
import io.whorl.core.ring.state.ClusterChange.ChangeApplication;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LastCopiesTest {
    private static final int PARTITIONS = 16;

    private final List<Member> members = RingFixtures.members(5, new SplittableRandom(3));
    private ClusterState state =
            ClusterState.bootstrap(new ClusterId(9), "copies", members, PARTITIONS, List.of(bucket("single", 1)));

    private static BucketDefinition bucket(String name, int replicas) {
        return new BucketDefinition(
                1, name, BucketOptions.builder().replicas(replicas).build());
    }

    private List<LastCopies.LostPartitions> after(ClusterChange change) {
        ClusterState before = state;
        ChangeApplication result = state.after(change);
        assertThat(result.verdict()).isEqualTo(ClusterChange.APPLIED);
        state = result.state();
        return LastCopies.between(before, state);
    }

    private List<Integer> ownedPartitions(BucketDefinition bucket, NodeId node) {
        List<Integer> owned = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (state.slots(bucket, partition).isReader(node)) {
                owned.add(partition);
            }
        }
        return owned;
    }

    @Test
    void removing_the_only_replica_node_loses_the_last_copies() {
        NodeId lost = members.get(2).id();
        BucketDefinition single = state.bucket("single").orElseThrow();
        List<Integer> owned = ownedPartitions(single, lost);
        assertThat(owned).isNotEmpty();

        assertThat(after(new ClusterChange.Remove(lost)))
                .containsExactly(new LastCopies.LostPartitions(single, owned, List.of(lost)));
        assertThat(LastCopies.in(state)).hasSize(1);
    }

    @Test
    void a_replacement_node_does_not_prevent_the_loss() {
        NodeId lost = members.get(0).id();
        Member newcomer = Member.of(new NodeId(77), members.get(0).address());
        assertThat(after(new ClusterChange.Admit(newcomer, Optional.of(lost))))
                .singleElement()
                .satisfies(entry -> assertThat(entry.nodes()).containsExactly(lost));
    }

    @Test
    void only_the_third_removal_loses_a_partition_with_three_copies() {
        assertThat(after(new ClusterChange.DropBucket(1))).isEmpty();
        assertThat(after(new ClusterChange.CreateBucket("triple", BucketOptions.defaults())))
                .isEmpty();
        BucketDefinition triple = state.bucket("triple").orElseThrow();
        List<NodeId> replicaNodes = state.slots(triple, 0).readers();
        assertThat(replicaNodes).hasSize(3);

        assertThat(after(new ClusterChange.Remove(replicaNodes.get(0)))).isEmpty();
        assertThat(after(new ClusterChange.Remove(replicaNodes.get(1)))).isEmpty();
        assertThat(after(new ClusterChange.Remove(replicaNodes.get(2))))
                .singleElement()
                .satisfies(entry -> {
                    assertThat(entry.partitions()).contains(0);
                    assertThat(entry.nodes()).containsExactlyElementsOf(new TreeSet<>(replicaNodes));
                });
    }

    @Test
    void a_leaving_member_loses_no_copies() {
        assertThat(after(new ClusterChange.Leave(members.get(1).id()))).isEmpty();
        assertThat(LastCopies.in(state)).isEmpty();
    }

    @Test
    void finds_the_partitions_of_which_a_member_has_the_only_reachable_copy() {
        after(new ClusterChange.DropBucket(1));
        after(new ClusterChange.CreateBucket(
                "double", BucketOptions.builder().replicas(2).build()));
        BucketDefinition bucket = state.bucket("double").orElseThrow();
        List<NodeId> replicaNodes = state.slots(bucket, 5).readers();
        NodeId leaving = replicaNodes.get(0);
        NodeId dead = replicaNodes.get(1);

        assertThat(LastCopies.onlyReachableOn(state, leaving, node -> true)).isEmpty();
        assertThat(LastCopies.onlyReachableOn(state, leaving, node -> !node.equals(dead)))
                .singleElement()
                .satisfies(entry -> {
                    assertThat(entry.partitions()).contains(5);
                    assertThat(entry.nodes()).containsExactly(dead);
                });
    }

    @Test
    void a_former_replica_does_not_hide_the_loss_of_the_writes_since_its_move() {
        BucketDefinition single = state.bucket("single").orElseThrow();
        Move move = beginMoveBelow(1);
        after(new ClusterChange.FinishMoves(List.of(new ClusterChange.MoveId(move.partition(), move.startEpoch()))));
        NodeId newcomer = move.incoming().orElseThrow();
        assertThat(state.layout().formerReplicas()).anyMatch(entry -> entry.partition() == move.partition());
        assertThat(LastCopies.onlyReachableOn(state, newcomer, node -> true)).isNotEmpty();

        assertThat(after(new ClusterChange.Remove(newcomer)))
                .containsExactly(new LastCopies.LostPartitions(single, List.of(move.partition()), List.of(newcomer)));
        // Removing the former replica node does not report the partition a second time.
        assertThat(after(new ClusterChange.Remove(move.outgoing().orElseThrow())))
                .noneMatch(lost -> lost.partitions().contains(move.partition()));
    }

    @Test
    void an_excluded_node_does_not_hide_the_loss_of_the_writes_since_its_exclusion() {
        state = ClusterState.bootstrap(new ClusterId(9), "copies", members, PARTITIONS, List.of(bucket("double", 2)));
        Move move = beginMoveBelow(2);
        assertThat(after(
                        new ClusterChange.ExcludeSource(new ClusterChange.MoveId(move.partition(), move.startEpoch()))))
                .isEmpty();
        NodeId last = state.slots(state.bucket("double").orElseThrow(), move.partition())
                .readers()
                .get(0);

        assertThat(after(new ClusterChange.Remove(last)))
                .singleElement()
                .satisfies(lost -> assertThat(lost.partitions()).contains(move.partition()));
    }

    @Test
    void an_excluded_first_owner_does_not_hide_the_loss_of_the_second() {
        state = ClusterState.bootstrap(new ClusterId(9), "copies", members, PARTITIONS, List.of(bucket("double", 2)));
        after(new ClusterChange.Leave(members.get(0).id()));
        members.forEach(member -> state = state.after(new ClusterChange.BeginMoves(member.id(), PARTITIONS))
                .state());
        Move move = state.layout().moves().stream()
                .filter(begun -> begun.rank() == 0)
                .findFirst()
                .orElseThrow();
        after(new ClusterChange.ExcludeSource(new ClusterChange.MoveId(move.partition(), move.startEpoch())));
        NodeId second = state.ring().preferenceList(move.partition()).get(1);

        assertThat(after(new ClusterChange.Remove(second)))
                .anyMatch(lost -> lost.partitions().contains(move.partition()));
    }

    /** Admits a member, and returns a move by which it takes one of the first {@code replicas} slots of a partition. */
    private Move beginMoveBelow(int replicas) {
        Member newcomer = Member.of(new NodeId(77), new Address("newcomer", 7701));
        after(new ClusterChange.Admit(newcomer, Optional.empty()));
        after(new ClusterChange.BeginMoves(newcomer.id(), PARTITIONS));
        return state.layout().moves().stream()
                .filter(move -> move.rank() < replicas)
                .findFirst()
                .orElseThrow();
    }
}
