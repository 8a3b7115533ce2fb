package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.MoveKind;
import io.whorl.api.NodeEvent;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterChange.ChangeApplication;
import io.whorl.core.ring.state.ClusterState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterStateDiffTest {
    private static final NodeId A = new NodeId(1);
    private static final NodeId B = new NodeId(2);
    private static final NodeId C = new NodeId(3);
    private static final NodeId D = new NodeId(4);

    private ClusterState state = ClusterState.bootstrap(
            new ClusterId(7),
            "news",
            List.of(member(A), member(B)),
            1,
            List.of(new BucketDefinition(
                    1, "b", BucketOptions.builder().replicas(1).build())));

    private static Member member(NodeId node) {
        return Member.of(node, new Address("n" + node.value(), 7701));
    }

    private List<NodeEvent> after(NodeId self, ClusterChange... changes) {
        ClusterState before = state;
        for (ClusterChange change : changes) {
            ChangeApplication result = state.after(change);
            assertThat(result.verdict()).isEqualTo(ClusterChange.APPLIED);
            state = result.state();
        }
        return ClusterStateDiff.between(self, before, state);
    }

    private long changed() {
        return state.layout().slotChangeEpoch(0);
    }

    private ClusterChange.MoveId onlyMove() {
        Move move = state.layout().moves().get(0);
        return new ClusterChange.MoveId(move.partition(), move.startEpoch());
    }

    @Test
    void reports_every_step_of_a_leaving_member() {
        NodeId replicaNode = state.ring().preferenceList(0).get(0);
        NodeId other = replicaNode.equals(A) ? B : A;
        String from = replicaNode.toString();
        String to = other.toString();

        assertThat(after(other, new ClusterChange.Leave(replicaNode)))
                .containsExactly(new NodeEvent.MemberLeaving(from));
        assertThat(after(other, new ClusterChange.BeginMoves(other, 1)))
                .containsExactly(new NodeEvent.MoveBegun(0, MoveKind.TAKEN, Optional.of(from), Optional.of(to)));
        assertThat(after(other, new ClusterChange.FinishMoves(List.of(onlyMove()))))
                .containsExactly(new NodeEvent.MoveEnded(0, MoveKind.TAKEN, Optional.of(from), Optional.of(to), true));
        assertThat(after(
                        other,
                        new ClusterChange.ReplicasDropped(
                                replicaNode, List.of(new ClusterChange.DroppedPartition(0, changed())))))
                .isEmpty();
        assertThat(after(other, new ClusterChange.CompleteLeave(replicaNode)))
                .containsExactly(new NodeEvent.MemberLeft(from), new NodeEvent.ClusterAtRest(state.epoch()));
    }

    /** Finishing a move may also reorder the partition's preference list, which changes no node's slot. */
    @Test
    void reports_every_move_of_a_leaving_member_as_done() {
        List<Member> members = List.of(member(A), member(B), member(C), member(D));
        state = ClusterState.bootstrap(
                new ClusterId(7), "news", members, 32, List.of(new BucketDefinition(1, "b", BucketOptions.defaults())));
        after(D, new ClusterChange.Leave(D));
        int ended = 0;
        while (state.layout().target().isPresent()) {
            for (NodeId driver : List.of(A, B, C)) {
                state = state.after(new ClusterChange.BeginMoves(driver, 4)).state();
            }
            List<ClusterChange.MoveId> moves = state.layout().moves().stream()
                    .map(move -> new ClusterChange.MoveId(move.partition(), move.startEpoch()))
                    .toList();
            for (NodeEvent event : after(D, new ClusterChange.FinishMoves(moves))) {
                if (event instanceof NodeEvent.MoveEnded move) {
                    assertThat(move.done()).as("%s", move).isTrue();
                    ended++;
                }
            }
        }
        assertThat(ended).isPositive();
    }

    @Test
    void omits_moves_of_other_nodes_and_reports_aborted_moves_as_not_done() {
        NodeId replicaNode = state.ring().preferenceList(0).get(0);
        NodeId other = replicaNode.equals(A) ? B : A;
        after(other, new ClusterChange.Leave(replicaNode));

        assertThat(after(C, new ClusterChange.BeginMoves(other, 1))).isEmpty();
        assertThat(after(replicaNode, new ClusterChange.AbortMove(onlyMove())))
                .containsExactly(new NodeEvent.MoveEnded(
                        0, MoveKind.TAKEN, Optional.of(replicaNode.toString()), Optional.of(other.toString()), false));
    }

    @Test
    void reports_the_changes_of_several_epochs_together() {
        assertThat(after(A, new ClusterChange.Admit(member(C), Optional.empty()), new ClusterChange.Remove(B)))
                .contains(
                        new NodeEvent.MemberJoined(C.toString(), "n3:7701"), new NodeEvent.MemberRemoved(B.toString()));
    }
}
