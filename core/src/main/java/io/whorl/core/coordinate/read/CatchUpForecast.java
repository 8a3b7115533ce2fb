package io.whorl.core.coordinate.read;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;

/**
 * Decides whether a strict read or a scan waits for replicas that are catching up after a power loss. Catching up takes
 * a moment if the replica's peers are running, and does not end while they are not.
 */
final class CatchUpForecast {
    private CatchUpForecast() {}

    /**
     * Returns true if enough of the replica's peers are expected, and the request has time for another attempt. Without
     * that time the request fails with the replica's rejection, which says more than a timeout.
     *
     * @param behind a node whose replica has rejected the request because it has not caught up
     * @param delayNanos the delay before the next attempt
     */
    static boolean isWorthWaiting(ShardContext shard, RequestParameters params, NodeId behind, long delayNanos) {
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.CATCH_UP_NOT_AWAITED)) {
            return false;
        }
        ReplicaSlots slots = params.isLocal()
                ? params.slots(shard)
                : shard.slots(params.replicaId(), params.bucket()).slots();
        long expectedPeers = slots.readers().stream()
                .filter(node -> !node.equals(behind) && shard.peers().isExpected(node))
                .count();
        int requiredPeers = params.isLocal() ? slots.sourcesInZone(behind) : slots.sourcesForCatchUp(behind);
        return expectedPeers >= requiredPeers && 2 * delayNanos < params.remainingNanos(shard);
    }
}
