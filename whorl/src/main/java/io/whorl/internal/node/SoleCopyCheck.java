package io.whorl.internal.node;

import io.whorl.core.node.NodeMonitor;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.shard.LaneStatus;
import io.whorl.core.spi.Lane;
import io.whorl.core.version.DotSet;
import io.whorl.internal.host.ReplicatedMarker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Restores the {@link ReplicatedMarker} once the peers have the writes for which it was revoked. A busy node always has
 * writes that its peers have yet to confirm, so the check asks only whether those of its previous run are confirmed. Runs on
 * the cluster lane.
 */
final class SoleCopyCheck {
    /** Also bounds how often a write has to wait for the marker's deletion. */
    private static final long INTERVAL_NANOS = 3_000_000_000L;

    private final ReplicatedMarker marker;
    private final NodeMonitor node;
    private final Lane lane;
    private long checkedAt;
    private boolean isRunning;

    /** What the previous run has found; null unless that includes every sole copy. */
    private Map<ReplicaId, DotSet> unshared;

    SoleCopyCheck(ReplicatedMarker marker, NodeMonitor node, Lane lane) {
        this.marker = marker;
        this.node = node;
        this.lane = lane;
        this.checkedAt = lane.nanoTime();
    }

    void runIfDue() {
        if (isRunning || lane.nanoTime() - checkedAt < INTERVAL_NANOS) {
            return;
        }
        checkedAt = lane.nanoTime();
        if (marker.clearRevocation() || marker.exists() || ReplacementMonitor.hasHints(node)) {
            unshared = null;
            return;
        }
        isRunning = true;
        node.findUnsharedWrites(new LaneResults<>(
                node, lane, found -> node.collectStatus(new LaneResults<>(node, lane, lanes -> decide(found, lanes)))));
    }

    private void decide(List<Map<ReplicaId, DotSet>> found, List<LaneStatus> lanes) {
        isRunning = false;
        if (lanes.stream().anyMatch(status -> !status.quarantined().isEmpty())) {
            unshared = null;
            return;
        }
        Map<ReplicaId, DotSet> current = new TreeMap<>();
        found.forEach(current::putAll);
        if (unshared != null && current.keySet().stream().noneMatch(id -> wasUnshared(id, current.get(id)))) {
            marker.writeUnlessRevoked();
        }
        unshared = current;
    }

    private boolean wasUnshared(ReplicaId replica, DotSet dots) {
        return !unshared.getOrDefault(replica, DotSet.empty()).intersect(dots).isEmpty();
    }
}
