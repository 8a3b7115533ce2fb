package io.whorl.core.coordinate.read;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.ring.NodeId;
import java.util.Collections;
import java.util.List;

/** The order in which a {@link QuorumGet} asks nodes. */
final class ReadOrder {
    private ReadOrder() {}

    /**
     * Sorts the first {@code count} candidates into the order in which to ask them: this node, then nodes
     * in its zone, then the others, and sick nodes last. The first node that is asked provides the values.
     *
     * <p>If this node is one of them, it breaks ties in favour of its successor by id, whatever the partition.
     * Concurrent reads then share packets, and each node is asked by one other node. Otherwise ties keep the order of
     * the preference list, which spreads the reads.
     */
    static void sort(ShardContext shard, List<NodeId> candidates, int count, int partition) {
        int selfIndex = candidates.indexOf(shard.self());
        boolean includesSelf = selfIndex >= 0 && selfIndex < count;
        if (includesSelf) {
            candidates.add(0, candidates.remove(selfIndex));
        }
        int first = includesSelf ? 1 : 0;
        // An insertion sort, which is stable and sorts a part of a list in place.
        for (int i = first + 1; i < count; i++) {
            for (int j = i; j > first && isNearer(shard, candidates.get(j), candidates.get(j - 1), includesSelf); j--) {
                Collections.swap(candidates, j, j - 1);
            }
        }
        shard.peers().monitor().sort(candidates, count, partition);
    }

    private static boolean isNearer(ShardContext shard, NodeId a, NodeId b, boolean successorFirst) {
        int byRank = Integer.compare(rank(shard, a), rank(shard, b));
        long self = shard.self().value();
        return byRank != 0 || !successorFirst
                ? byRank < 0
                : Long.compareUnsigned(a.value() - self, b.value() - self) < 0;
    }

    private static int rank(ShardContext shard, NodeId node) {

        return shard.state().zoneOf(node).equals(shard.zone()) ? 0 : 1;
    }
}
