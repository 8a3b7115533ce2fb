package io.whorl.core.ring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the first moves of a cluster that grows from two members to four, with three replicas. */
class GrowthBeforeMovesTest {
    private static final int PARTITIONS = 16;

    private ClusterState state =
            ClusterState.bootstrap(new ClusterId(7), "growing", List.of(member(1), member(2)), PARTITIONS, List.of());

    private static Member member(int number) {
        return Member.of(new NodeId(number), new Address("n" + number, 7701));
    }

    private void apply(ClusterChange change) {
        state = state.after(change).state();
    }

    private void grow() {
        apply(new ClusterChange.CreateBucket("seats", BucketOptions.defaults()));
        apply(new ClusterChange.Admit(member(3), Optional.empty()));
        apply(new ClusterChange.Admit(member(4), Optional.empty()));
    }

    private List<Move> beginMoves() {
        state.members().forEach(member -> apply(new ClusterChange.BeginMoves(member.id(), PARTITIONS)));
        return state.layout().moves();
    }

    @ParameterizedTest(name = "beside a bucket with {0} replicas")
    @ValueSource(ints = {1, 2, 3})
    void a_joining_node_never_takes_over_one_of_only_two_slots(int replicas) {
        apply(new ClusterChange.CreateBucket(
                "other", BucketOptions.builder().replicas(replicas).build()));
        grow();

        assertThat(beginMoves())
                .hasSize(PARTITIONS)
                .filteredOn(move -> move.incoming().orElseThrow().value() > 2)
                .isNotEmpty()
                .allMatch(move -> move.phase() == MovePhase.ADDING);
    }

    @Test
    void the_slot_of_a_lost_member_is_rebuilt_before_a_slot_is_added() {
        grow();
        apply(new ClusterChange.Remove(member(2).id()));

        assertThat(beginMoves()).hasSize(PARTITIONS).allMatch(move -> move.phase() == MovePhase.EXCLUDED);
    }
}
