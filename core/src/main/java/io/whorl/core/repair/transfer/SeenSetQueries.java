package io.whorl.core.repair.transfer;

import io.whorl.core.message.MoveMessage;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.ring.NodeId;
import io.whorl.core.version.DotSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Queries the other replica nodes of a partition for their seen-sets, and keeps their responses since the last slot
 * change.
 */
final class SeenSetQueries {
    private static final int RETRY_TICKS = 6;
    private static final long REFRESH_NANOS = 3_000_000_000L;

    private final ReplicaContext shard;
    private final int partition;
    private final long slotsEpoch;
    private final long retryNanos;
    private final Map<NodeId, Long> sentAt = new TreeMap<>();
    private final Map<NodeId, MoveMessage.SeenSetsResponse> responses = new TreeMap<>();

    SeenSetQueries(ReplicaContext shard, int partition, long slotsEpoch, long tickNanos) {
        this.shard = shard;
        this.partition = partition;
        this.slotsEpoch = slotsEpoch;
        this.retryNanos = RETRY_TICKS * tickNanos;
    }

    long slotsEpoch() {
        return slotsEpoch;
    }

    /** Queries a node, unless it is unreachable or was queried a moment ago. */
    void query(NodeId node, boolean stop) {
        long now = shard.now();
        Long last = sentAt.get(node);
        if ((last == null || now - last >= retryNanos) && shard.isReachable(node)) {
            sentAt.put(node, now);
            shard.send(node, new MoveMessage.SeenSetsRequest(partition, slotsEpoch, stop));
        }
    }

    /**
     * Queries a node again if its response is old. The node, and every other one, may have lost the dots that the move
     * is waiting for.
     */
    void refresh(NodeId node) {
        Long last = sentAt.get(node);
        if (last == null || shard.now() - last >= REFRESH_NANOS) {
            query(node, hasStopped(node));
        }
    }

    /** Allows the next query to the node to be sent immediately. */
    void resetRetryTimer(NodeId node) {
        sentAt.remove(node);
    }

    /** Stores a response. Returns false if it belongs to a query of another epoch. */
    boolean accept(NodeId from, MoveMessage.SeenSetsResponse response) {
        if (response.changed() != slotsEpoch) {
            return false;
        }
        responses.put(from, response);
        return true;
    }

    boolean hasStopped(NodeId node) {
        return responses.containsKey(node) && responses.get(node).stopped();
    }

    /**
     * Returns the seen-set that a node reported for a bucket, or empty if the node has not responded or its replica is
     * not healthy.
     */
    Optional<DotSet> seen(NodeId node, long bucket) {
        return reported(node, bucket).map(MoveMessage.BucketSeenSet::seen);
    }

    /** Returns the durable dots that a node reported for a bucket. */
    Optional<DotSet> durable(NodeId node, long bucket) {
        return reported(node, bucket).map(MoveMessage.BucketSeenSet::durable);
    }

    private Optional<MoveMessage.BucketSeenSet> reported(NodeId node, long bucket) {
        MoveMessage.SeenSetsResponse response = responses.get(node);
        if (response != null) {
            for (MoveMessage.BucketSeenSet replica : response.replicas()) {
                if (replica.bucket() == bucket) {
                    return Optional.of(replica);
                }
            }
        }
        return Optional.empty();
    }
}
