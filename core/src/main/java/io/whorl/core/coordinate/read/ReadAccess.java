package io.whorl.core.coordinate.read;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.ReplicaId;

/**
 * Decides whether this node's replica may answer a read. The rule is the same for a get, a scan and a query, and for a
 * coordinator on this node, on another node or in a client.
 */
public final class ReadAccess {
    private ReadAccess() {}

    /**
     * Returns why a node that owns a slot of the replica must reject a read, or null if it may answer.
     *
     * @param replica null if the replica is idle, or if the node has none that serves requests
     * @param local whether a strict read needs only the writes of this node's zone
     * @param despiteStop whether the read has passed a {@code HandoverCheck}
     */
    public static RejectionReason check(
            ShardContext shard, ReplicaId id, Replica replica, boolean strict, boolean local, boolean despiteStop) {
        if (shard.hasStopped(id.partition()) && !despiteStop) {
            return RejectionReason.MOVING;
        }
        if (replica == null) {
            return shard.isIdle(id) ? null : RejectionReason.IN_DOUBT;
        }
        if (replica.health().isQuarantined()) {
            return RejectionReason.IN_DOUBT;
        }
        return strict && !replica.servesStrictReads(local) ? RejectionReason.NOT_CAUGHT_UP : null;
    }
}
