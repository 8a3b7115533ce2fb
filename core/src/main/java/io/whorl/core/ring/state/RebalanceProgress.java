package io.whorl.core.ring.state;

import io.whorl.core.ring.Layout;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.function.Predicate;

/** Computes how much rebalancing remains until a cluster is stable. */
public final class RebalanceProgress {
    private RebalanceProgress() {}

    /**
     * Returns the number of slots that still have to be moved, added or removed, including the moves in progress. The
     * result is 0 for a stable cluster.
     */
    public static int slotsLeft(ClusterState state) {
        return remainingMoves(state).size();
    }

    /** Returns the moves that are pending or in progress. */
    public static List<UpcomingMove> remainingMoves(ClusterState state) {
        return state.layout().hasMovesLeft() ? ChangePlan.remainingMoves(new ClusterStateDraft(state)) : List.of();
    }

    /**
     * Returns the number of slots that some nodes still have to rebuild because their previous owner is lost. Until they have
     * rebuilt them, these partitions have one copy fewer.
     */
    public static int slotsToRebuild(ClusterState state, Predicate<NodeId> nodes) {
        boolean hasLostSlots = state.layout().moves().stream().anyMatch(move -> move.phase() == MovePhase.EXCLUDED)
                || LastCopies.hasRemovedMember(state);
        return !hasLostSlots
                ? 0
                : (int) ChangePlan.remainingMoves(new ClusterStateDraft(state)).stream()
                        .filter(move -> move.phase() == MovePhase.EXCLUDED
                                && move.incoming().filter(nodes).isPresent()
                                && !move.buckets().isEmpty())
                        .count();
    }

    /**
     * Returns true if the cluster is stable: no move is in progress or pending, no former replica remains, and every
     * member is active.
     */
    public static boolean isStable(ClusterState state) {
        Layout layout = state.layout();
        return !layout.hasMovesLeft()
                && layout.formerReplicas().isEmpty()
                && state.members().stream().allMatch(member -> member.status() == Member.MembershipStatus.ACTIVE);
    }
}
