package io.whorl.core.coordinate.write;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.PeerHealth.Stake;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.UpdateFences;
import io.whorl.core.quorum.SlotTally;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a write without a context still expects the report of a node that may coordinate concurrent updates; see
 * {@link UpdateFences}. Every replica node of a counter is such a node, because each continues its own subtotal.
 */
final class CoordinatorReports {
    private CoordinatorReports() {}

    /** Returns the nodes whose report is expected and has not arrived. */
    static List<NodeId> awaited(ShardContext shard, RequestParameters params, long beganAt, SlotTally tally) {
        List<NodeId> awaited = new ArrayList<>(0);
        for (NodeId node : params.slots(shard).readers()) {
            if (tally.isOutstanding(node) && isExpectedFrom(shard, params, beganAt, node)) {
                awaited.add(node);
            }
        }
        return awaited;
    }

    /** If write quorums do not overlap, no report is expected: a write then removes only what it happens to meet. */
    static boolean isExpectedFrom(ShardContext shard, RequestParameters params, long beganAt, NodeId node) {
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.DELETE_SKIPS_FIRST_REPLICA)) {
            return false;
        }
        ReplicaSlots slots = params.slots(shard);
        return !node.equals(shard.self())
                && slots.isReader(node)
                && 2 * params.writeQuorum(shard) > slots.readSlotCount()
                && (params.bucket().options().counters() || shard.roles().mayBeWith(node, params, beganAt))
                && !shard.peers().mayPassOver(node, Stake.ORDER);
    }

    /**
     * Returns true if every update that begins after the put has completed will read the put. An update that has not read it
     * is then concurrent, so the put may act on a report even after it has completed.
     */
    static boolean mayComeLate(WritePlan plan, SlotTally tally) {
        return !tally.reliesOnFallbacks()
                && tally.required() + plan.slots().readQuorum() > plan.slots().readSlotCount();
    }
}
