package io.whorl.core.ring.state;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.BucketResize;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Ring;
import io.whorl.core.ring.state.ClusterChange.ChangeVerdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The predicted effect of a cluster change, computed by a dry run of all moves until the cluster is stable.
 *
 * <p>The real outcome equals the plan, unless another change is applied in the meantime, a move is aborted, or an
 * unresponsive replica node is excluded. The moves of one partition run sequentially in the listed order. Moves of
 * different partitions run in any order.
 *
 * @param verdict whether the change can be applied
 * @param moves the remaining moves, including those in progress, ordered by partition and then by execution order
 * @param before the number of replicas that each member stores now
 * @param after the number of replicas that each member stores at the end, without the members that have left
 * @param ring the final ring
 * @param members the final members
 * @param buckets the final buckets
 */
public record ChangePlan(
        ChangeVerdict verdict,
        List<UpcomingMove> moves,
        Map<NodeId, Long> before,
        Map<NodeId, Long> after,
        Ring ring,
        List<Member> members,
        List<BucketDefinition> buckets) {

    /** Makes immutable copies of the lists, and sorted immutable copies of the maps. */
    public ChangePlan {
        moves = List.copyOf(moves);
        before = Collections.unmodifiableMap(new TreeMap<>(before));
        after = Collections.unmodifiableMap(new TreeMap<>(after));
        members = List.copyOf(members);
        buckets = List.copyOf(buckets);
    }

    /**
     * Returns the plan for applying changes to the latest state. Only the last can be rejected, and its verdict is the
     * plan's. The plan for a rejected change has no moves.
     */
    public static ChangePlan of(ClusterState state, List<ClusterChange> changes) {
        ClusterStateDraft draft = new ClusterStateDraft(state);
        Map<NodeId, Long> before = replicaCounts(draft, draft.members);
        ChangeVerdict verdict = ClusterChange.ALREADY_APPLIED;
        for (ClusterChange change : changes) {
            verdict = draft.apply(change);
        }
        boolean possible = verdict == ClusterChange.APPLIED || verdict == ClusterChange.ALREADY_APPLIED;
        List<UpcomingMove> moves = possible ? remainingMoves(draft) : List.of();
        List<Member> members = possible ? draft.activeMembers() : draft.members;
        return new ChangePlan(
                verdict,
                moves,
                before,
                replicaCounts(draft, members),
                new Ring(draft.preferenceLists),
                members,
                draft.buckets);
    }

    /**
     * Runs all remaining moves on the draft and returns them. Partitions are independent of each other, so each round
     * starts and finishes one move per partition.
     */
    static List<UpcomingMove> remainingMoves(ClusterStateDraft draft) {
        List<UpcomingMove> moves = new ArrayList<>();
        for (Move move : List.copyOf(draft.moves)) {
            moves.add(toUpcomingMove(draft, move, true));
            finish(draft, move);
        }
        draft.formerReplicas.clear();
        // Use the order that the resizes will have in the next epoch's state.
        draft.resizes.sort(Comparator.comparingLong(BucketResize::bucket));
        boolean progressed = true;
        while (progressed) {
            progressed = false;
            draft.moveChanges.applyFreeSteps();
            for (int partition = 0; partition < draft.preferenceLists.size(); partition++) {
                Move move = draft.moveChanges.next(partition).orElse(null);
                if (move != null) {
                    draft.moveChanges.start(move);
                    moves.add(toUpcomingMove(draft, move, false));
                    finish(draft, move);
                    progressed = true;
                }
            }
        }
        // The sort is stable, so the moves of a partition keep their order.
        moves.sort(Comparator.comparingInt(UpcomingMove::partition));
        return moves;
    }

    private static UpcomingMove toUpcomingMove(ClusterStateDraft draft, Move move, boolean inProgress) {
        List<NodeId> list = draft.preferenceLists.get(move.partition());
        List<Long> buckets = draft.buckets.stream()
                .filter(bucket -> SlotView.isAffectedBy(move, bucket, draft.slotCount(bucket, move.partition()), list))
                .map(BucketDefinition::number)
                .toList();
        return new UpcomingMove(move.partition(), move.phase(), move.outgoing(), move.incoming(), buckets, inProgress);
    }

    private static void finish(ClusterStateDraft draft, Move move) {
        draft.moveChanges.finish(move);
        draft.formerReplicas.clear();
    }

    private static Map<NodeId, Long> replicaCounts(ClusterStateDraft draft, List<Member> members) {
        Map<NodeId, Long> replicas = new TreeMap<>();
        members.forEach(member -> replicas.put(member.id(), 0L));
        for (BucketDefinition bucket : draft.buckets) {
            for (int partition = 0; partition < draft.preferenceLists.size(); partition++) {
                List<NodeId> list = draft.preferenceLists.get(partition);
                list.subList(0, Math.min(list.size(), draft.slotCount(bucket, partition)))
                        .forEach(owner -> replicas.computeIfPresent(owner, (node, count) -> count + 1));
            }
        }
        return replicas;
    }
}
