package io.whorl.core.repair;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * The replicas that a round has to visit, so that its cost follows the writes and not the number of buckets. All other open
 * replicas <em>rest</em>: they have no work left, and they and their peers know that each has the same durable seen-set. A
 * replica is active again as soon as it changes, or anything that is known about its peers does.
 */
final class ActiveReplicas {
    /** A step on one replica can wake another one, so the map changes while it is iterated. */
    private final Map<ReplicaId, LocalReplica> active = new ConcurrentSkipListMap<>();

    private final Function<ReplicaId, Collection<RepairExchange>> exchanges;
    private final Function<NodeId, PeerRepair> peers;

    /** @param exchanges returns a replica's exchanges with its peers */
    ActiveReplicas(Function<ReplicaId, Collection<RepairExchange>> exchanges, Function<NodeId, PeerRepair> peers) {
        this.exchanges = exchanges;
        this.peers = peers;
    }

    Collection<LocalReplica> all() {
        return active.values();
    }

    void add(LocalReplica local) {
        active.put(local.replica().id(), local);
    }

    /** Removes a replica, which must still have its exchanges. */
    void remove(LocalReplica local) {
        local.wake();
        active.remove(local.replica().id());
    }

    /**
     * Lets a replica rest if this round and the previous one have found nothing to do.
     *
     * @param hasWork whether the round's sweeps or maintenance have found work
     */
    void onVisited(LocalReplica local, boolean hasWork) {
        ReplicaId id = local.replica().id();
        if (local.staysSettled(!hasWork && local.isSettled() && areSettled(exchanges.apply(id)))) {
            long fingerprint = local.fingerprint();
            active.remove(id);
            exchanges.apply(id).forEach(exchange -> peers.apply(exchange.peer()).onResting(exchange, fingerprint));
            local.rest(() -> {
                active.put(id, local);
                exchanges
                        .apply(id)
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
