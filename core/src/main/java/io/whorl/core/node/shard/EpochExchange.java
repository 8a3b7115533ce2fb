package io.whorl.core.node.shard;

import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.ring.NodeId;
import java.util.Map;
import java.util.TreeMap;

/**
 * Brings this node and a peer to the same epoch when the difference delays a request. The node with the older epoch
 * gets the newest state at once instead of with the next probe. The exchange is repeated while the difference lasts,
 * but not for every message.
 */
final class EpochExchange {
    private static final long MIN_INTERVAL_NANOS = 100_000_000L;

    private final NodeContext context;
    private final ClusterLink link;
    private final Map<NodeId, Long> lastExchangeAt = new TreeMap<>();

    EpochExchange(NodeContext context, ClusterLink link) {
        this.context = context;
        this.link = link;
    }

    /**
     * Handles a message that waits for a peer's newer epoch. The first such message has already triggered a fetch on
     * arrival, so only later ones request the state again.
     */
    void await(NodeId peer, long epoch, long now) {
        if (lastExchangeAt.putIfAbsent(peer, now) != null) {
            exchange(peer, epoch, now);
        }
    }

    /** Sends this node's state to a peer with an older epoch, or requests the state of a peer with a newer epoch. */
    void exchange(NodeId peer, long epoch, long now) {
        Long before = lastExchangeAt.get(peer);
        if (before == null || now - before >= MIN_INTERVAL_NANOS) {
            lastExchangeAt.put(peer, now);
            context.guardedLane().execute(() -> link.onPeerEpoch(peer, epoch));
        }
    }

    /** Resets the rate limit after a state change, so that the next difference is handled at once. */
    void onStateChanged() {
        lastExchangeAt.clear();
    }
}
