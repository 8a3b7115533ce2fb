package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Member.MembershipStatus;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a move may give up the old owner of its slot. */
class RebuildableSlotTest {
    @ParameterizedTest(name = "W = {0}, with {1} other replicas reachable")
    @CsvSource({"2, 2, true", "2, 1, false", "1, 2, false"})
    void a_slot_is_rebuildable_only_from_replicas_that_overlap_every_write_quorum(
            int writeQuorum, int reachable, boolean isRebuildable) {
        ClusterState state =
                moving(BucketOptions.builder().writeQuorum(writeQuorum).build(), "", "", "", "");
        Move move = state.layout().moves().get(0);
        List<NodeId> silent = otherReaders(state, move).skip(reachable).toList();

        assertThat(LastCopies.isRebuildable(state, move, node -> !silent.contains(node)))
                .isEqualTo(isRebuildable);
    }

    @Test
    void a_slot_is_rebuildable_only_from_replicas_that_overlap_every_majority_of_its_zone() {
        ClusterState state =
                moving(BucketOptions.builder().replicas(6).writeQuorum(6).build(), "a", "a", "a", "a", "b", "b", "b");
        Move move = state.layout().moves().get(0);

        assertThat(otherReaders(state, move))
                .hasSize(5)
                .allSatisfy(silent -> assertThat(LastCopies.isRebuildable(state, move, node -> !node.equals(silent)))
                        .isEqualTo(state.zoneOf(silent).equals("b")));
    }

    @Test
    void a_slot_is_rebuildable_only_if_that_holds_for_every_bucket() {
        ClusterState state = moving(BucketOptions.defaults(), "", "", "", "")
                .after(new ClusterChange.CreateBucket(
                        "later", BucketOptions.builder().writeQuorum(1).build()))
                .state();

        assertThat(LastCopies.isRebuildable(state, state.layout().moves().get(0), node -> true))
                .isFalse();
    }

    private static Stream<NodeId> otherReaders(ClusterState state, Move move) {
        return state.slots(state.bucket("b").orElseThrow(), move.partition()).readers().stream()
                .filter(node -> !move.involves(node));
    }

    /** Returns a state in which the second member takes over slots of the first. */
    private static ClusterState moving(BucketOptions options, String... zones) {
        List<Member> members = IntStream.range(0, zones.length)
                .mapToObj(i ->
                        new Member(new NodeId(i + 1), new Address("n" + i, 1), zones[i], 1, MembershipStatus.ACTIVE))
                .toList();
        ClusterState state = ClusterState.bootstrap(new ClusterId(1), "test", members, 16, List.of())
                .withLevel(ClusterLevel.LATEST);
        for (ClusterChange change : List.of(
                new ClusterChange.CreateBucket("b", options),
                new ClusterChange.Leave(new NodeId(1)),
                new ClusterChange.BeginMoves(new NodeId(2), 1))) {
            state = state.after(change).state();
        }
        return state;
    }
}
