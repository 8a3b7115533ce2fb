package io.whorl.core.ring.state;

import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A move that is pending or in progress, as listed in a {@link ChangePlan}.
 *
 * @param partition the partition
 * @param phase the move's current phase, or the phase in which it will start
 * @param outgoing the node that owns the slot; empty if the slot is added
 * @param incoming the node that receives the slot; empty if the slot is removed
 * @param buckets the numbers of the affected buckets, in ascending order
 * @param inProgress whether the move is already in progress
 */
public record UpcomingMove(
        int partition,
        MovePhase phase,
        Optional<NodeId> outgoing,
        Optional<NodeId> incoming,
        List<Long> buckets,
        boolean inProgress) {
    /** Makes an immutable copy of the list. */
    public UpcomingMove {
        buckets = List.copyOf(buckets);
    }

    /**
     * Returns true if the move copies a replica to a new node. Returns false if the slot is removed, or is rebuilt by
     * the node that was excluded from it.
     */
    public boolean copiesData() {
        return incoming.isPresent() && !incoming.equals(outgoing);
    }
}
