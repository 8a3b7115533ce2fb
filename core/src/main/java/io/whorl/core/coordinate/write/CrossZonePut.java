package io.whorl.core.coordinate.write;

import io.whorl.core.coordinate.ForwardOrigin;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.write.WritePlan.WriteMode;
import io.whorl.core.message.CrossZoneMessage.CrossZoneForward;
import io.whorl.core.message.CrossZoneMessage.DirectAcknowledge;
import io.whorl.core.message.CrossZoneMessage.ZoneRead;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.quorum.QuorumVerdict;
import io.whorl.core.quorum.SlotTally;
import io.whorl.core.ring.NodeId;

/**
 * An update, touch or add that may be forwarded to another zone. The replica nodes then acknowledge it to this node as
 * well as to the coordinator, so the caller need not wait until their acknowledgements have crossed to the coordinator,
 * and its response has crossed back.
 *
 * <p>This count can only succeed earlier. It uses the acknowledgements with which the coordinator could have decided
 * that the write needs no second step. Every other outcome comes from the coordinator's response. The count is
 * limited in time, because the coordinator {@linkplain DeferredReports defers} a second step until it has ended.
 *
 * <p>A write without a context cannot be counted in this way. Its coordinator would go on collecting reports after the
 * caller has continued, and could remove the caller's next write.
 */
final class CrossZonePut implements ForwardedWrite {
    private final ShardContext shard;
    private final ForwardedPut put;
    private final ZoneRead read;
    private final long minTimestampFloor;

    // Those of the current attempt; null if it gets no direct acknowledgements.
    private WritePlan plan;
    private SlotTally tally;
    private long countsUntilNanos;

    /**
     * @param read null if this node has read nothing for the write
     * @param minTimestampFloor the write's timestamp will be greater than this
     */
    CrossZonePut(ShardContext shard, Mutation write, ZoneRead read, long minTimestampFloor) {
        this.shard = shard;
        this.put = new ForwardedPut(write);
        this.read = read;
        this.minTimestampFloor = minTimestampFloor;
    }

    @Override
    public ReplicaMessage message(
            NodeId coordinator, long number, RequestParameters params, long timeoutNanos, long timestampFloor) {
        ReplicaMessage.Forward forward =
                put.message(coordinator, number, params, timeoutNanos, Math.max(timestampFloor, minTimestampFloor));
        if (!savesCrossing(coordinator, params)) {
            tally = null;
            return forward;
        }
        plan = new WritePlan(
                shard, params, put.write().needsReplicaQuorum() ? WriteMode.REPLICA_QUORUM : WriteMode.REPLICAS);
        tally = plan.newTally();
        countsUntilNanos = shard.now() + ForwardOrigin.countingNanos(timeoutNanos);
        return new CrossZoneForward(forward, read);
    }

    private boolean savesCrossing(NodeId coordinator, RequestParameters params) {
        return shard.isInOtherZone(coordinator)
                && shard.peers().supportsCrossZoneWrites(coordinator)
                && params.keySlots(shard).bucket().isPresent()
                && (read != null
                        || params.zones() > 1
                        || ZoneRelay.readersNear(shard, params, coordinator) < params.writeQuorum(shard));
    }

    /** Counts an acknowledgement, and returns true if the write has reached its quorum. */
    boolean count(NodeId from, DirectAcknowledge acknowledgement, RequestParameters params) {
        if (tally == null
                || countsUntilNanos - shard.now() <= 0
                || acknowledgement.slotsEpoch() != plan.slotsEpoch()
                || params.slotsEpoch(shard.state()) != plan.slotsEpoch()
                || !plan.slots().isWriter(from)
                || tally.wasAsked(from)) {
            return false;
        }
        return plan.verdict(tally.ask(from, from).acknowledge(from)) == QuorumVerdict.SATISFIED;
    }

    @Override
    public ForwardedWrite plain() {
        return put;
    }

    @Override
    public boolean needsFirstReplica() {
        return put.needsFirstReplica();
    }

    @Override
    public boolean isOrderedAdd() {
        return put.isOrderedAdd();
    }

    @Override
    public boolean needsReplicas() {
        return put.needsReplicas();
    }
}
