package io.whorl.core.coordinate;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses fallback nodes in the zones of the replica nodes that they replace. A hint then adds no crossing to its write,
 * and is handed off within its zone. Reads ask the fallback nodes in the same order, so that they find the hints.
 */
public final class FallbackOrder {
    private FallbackOrder() {}

    /**
     * Returns the fallback nodes in the order in which to ask them: for each unreachable replica node the first reachable
     * one in its zone, and then the others in order of preference. The result must not be modified.
     */
    public static List<NodeId> of(ShardContext shard, KeySlots keySlots) {
        List<NodeId> ordered = keySlots.fallbacks();
        List<NodeId> readers = keySlots.slots().readers();
        int chosen = 0;
        for (int i = 0; i < readers.size() && chosen < ordered.size(); i++) {
            int index = shard.isReachable(readers.get(i)) ? -1 : indexInZoneOf(shard, readers.get(i), ordered, chosen);
            if (index > chosen) {
                ordered = new ArrayList<>(ordered);
                ordered.add(chosen, ordered.remove(index));
            }
            chosen += index < 0 ? 0 : 1;
        }
        return ordered;
    }

    /**
     * Returns the first fallback node in the zone of a replica node, or the first of all if that zone has none.
     *
     * @param available reachable fallback nodes in order of preference; at least one
     */
    public static NodeId replacing(ShardContext shard, NodeId replicaNode, List<NodeId> available) {
        return available.get(Math.max(0, indexInZoneOf(shard, replicaNode, available, 0)));
    }

    private static int indexInZoneOf(ShardContext shard, NodeId replicaNode, List<NodeId> fallbacks, int from) {
        ClusterState state = shard.state();
        String zone = state.zoneOf(replicaNode);
        for (int i = from; i < fallbacks.size() && !zone.isEmpty(); i++) {
            if (state.zoneOf(fallbacks.get(i)).equals(zone) && shard.isReachable(fallbacks.get(i))) {
                return i;
            }
        }
        return -1;
    }
}
