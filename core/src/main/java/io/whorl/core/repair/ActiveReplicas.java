package io.whorl.core.repair;

import io.whorl.core.ring.NodeId;
import java.util.Collection;
import java.util.function.Function;

/**
 * The replicas that a round has to visit, so that its cost follows the writes and not the number of buckets. All other open
 * replicas <em>rest</em>: they have no work left, and they and their peers know that each has the same durable seen-set. A
 * replica is active again as soon as it changes, or anything that is known about its peers does.
 */
final class ActiveReplicas {
    private final ActiveSet<LocalReplica> active = new ActiveSet<>();
    private final Function<NodeId, PeerRepair> peers;

    ActiveReplicas(Function<NodeId, PeerRepair> peers) {
        this.peers = peers;
    }

    Collection<LocalReplica> all() {
        return active.values();
    }

    void add(LocalReplica local) {
        active.add(local);
    }

    /** Removes a replica, which must still have its exchanges. */
    void remove(LocalReplica local) {
        local.wake();
        active.remove(local);
    }

    /**
     * Lets a replica rest if this round and the previous one have found nothing to do.
     *
     * @param hasWork whether the round's sweeps or maintenance have found work
     */
    void onVisited(LocalReplica local, boolean hasWork) {

        if (local.staysSettled(!hasWork && local.isSettled() && areSettled(local.exchanges()))) {
            long fingerprint = local.fingerprint();
            active.remove(local);
            local.exchanges().forEach(exchange -> peers.apply(exchange.peer()).onResting(exchange, fingerprint));
            local.rest(() -> {
                active.add(local);
                local.exchanges()
                        .forEach(exchange -> peers.apply(exchange.peer()).onWoken(exchange, fingerprint));
            });
        }
    }

    private static boolean areSettled(Collection<RepairExchange> exchanges) {
        for (RepairExchange exchange : exchanges) {
            if (!exchange.isSettled()) {
                return false;
            }
        }
        return true;
    }
}
