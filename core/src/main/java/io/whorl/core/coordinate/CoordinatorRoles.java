package io.whorl.core.coordinate;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Delivery;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.OrderMessage.Claim;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.NodeId;
import io.whorl.core.state.ClusterState;
import io.whorl.core.version.DotSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What a shard knows about which nodes coordinate updates. It has a {@link CoordinatorRole} for each replica whose role
 * some node has needed, so a bucket without updates costs nothing. Confined to the shard's lane.
 */
public final class CoordinatorRoles {
    /** For this long after a change of connections or slots, a node may have a role without a grant from this node. */
    private static final long TRANSITION_NANOS = 2_000_000_000L;

    /** Limits the claims with which a lane burdens a slow peer after one announcement. */
    private static final int MAX_TAKEOVERS = 128;

    private final ShardContext shard;
    private final Map<OrderScope, CoordinatorRole> roles = new LinkedHashMap<>();
    private final Map<NodeId, PeerArrival> arrivals = new TreeMap<>();

    /** The newest epoch before the states that this lane has adopted recently. */
    private long settledEpoch;

    private long adoptedAt;

    /** The epoch in which the cluster's level last changed the order of {@link KeySlots#updateCoordinators}. */
    private long reorderedEpoch;

    private boolean isResigning;

    /** Whether the previous call of {@link #resign} found updates in flight, and when the first call found none. */
    private boolean hadWrites;

    private long resignedAt;

    /** When a peer last connected or came back, and the newest epoch that it or this lane knew then. */
    private record PeerArrival(long nanos, long epoch) {}

    CoordinatorRoles(ShardContext shard) {
        this.shard = shard;
    }

    // ---- this node's writes

    /**
     * Has a write {@linkplain Mutation#needsFirstReplica that must be ordered} coordinated as soon as this node has the
     * role, which may be within this call.
     *
     * @param caller fails if the role does not come in time; {@code coordinate} is not called then
     * @param coordinate must complete or release the write that it is given
     */
    public void submit(RequestParameters params, Callback<WriteResult> caller, Consumer<OrderedWrite> coordinate) {
        OrderScope scope = OrderScope.of(params);
        CoordinatorRole role = roles.get(scope);
        if (role == null) {
            role = roleOf(scope);
            if (isInitialCoordinator(scope, params)) {
                role.activate(DotSet.empty(), false);
            }
        }
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.ROLE_NOT_CLAIMED)) {
            role.activate(DotSet.empty(), false);
        }
        role.submit(new OrderedWrite(shard, role, params, caller, coordinate), params.bucket());
    }

    private CoordinatorRole roleOf(OrderScope scope) {
        return roles.computeIfAbsent(scope, absent -> new CoordinatorRole(shard, scope));
    }

    /**
     * The first node has the role from the bucket's creation on, as long as every claim would have reached it. That saves a
     * round trip to a distant zone. Near nodes are always asked, because the claim shows them that the replica has updates.
     */
    private boolean isInitialCoordinator(OrderScope scope, RequestParameters params) {
        long createdEpoch = scope.replica().bucket();
        return params.keySlots(shard).updateCoordinators().indexOf(shard.self()) == 0
                && scope.peers(shard).stream().anyMatch(shard.peers()::isDistant)
                && Math.max(scope.slotsEpoch(shard), reorderedEpoch) <= createdEpoch
                && scope.peers(shard).stream()
                        .map(arrivals::get)
                        .allMatch(arrival -> arrival != null && arrival.epoch < createdEpoch);
    }

    /** Returns true if this node's replica may lack a write of an earlier coordinator. */
    public boolean isBehind(RequestParameters params) {
        CoordinatorRole role = roles.get(OrderScope.of(params));
        return role != null && role.isBehind();
    }

    /**
     * Has other nodes coordinate all further updates, because this node is about to close.
     *
     * @return true once the earlier updates have completed, and have reached the other replicas
     */
    public boolean resign() {
        boolean hasWrites = roles.values().stream().anyMatch(CoordinatorRole::hasWrites);
        resignedAt = isResigning && !hadWrites ? resignedAt : shard.now();
        isResigning = true;
        hadWrites = hasWrites;
        return !hasWrites && !shard.requests().hasUnsettledWrite(this::mayBuildOnValue, resignedAt);
    }

    private boolean mayBuildOnValue(RequestParameters write) {
        return write.bucket().options().counters() || isInUse(write);
    }

    /** Returns true after {@link #resign}. */
    public boolean isResigning() {
        return isResigning;
    }

    // ---- other nodes

    /** Responds to a peer's claim. */
    public void serve(Delivery delivery, Claim claim) {
        CoordinatorRole role = roleOf(new OrderScope(claim.replica(), claim.local()));
        shard.respond(delivery, role.onClaim(delivery.from(), delivery.incarnation(), claim));
    }

    /** Returns true if some node has needed the role for the replica of the given write. */
    public boolean isInUse(RequestParameters params) {
        return !roles.isEmpty() && roles.containsKey(OrderScope.of(params));
    }

    /** Returns true if a peer may be coordinating updates that are concurrent with the given write. */
    public boolean mayBeWith(NodeId peer, RequestParameters params) {
        List<NodeId> candidates = params.keySlots(shard).updateCoordinators();
        CoordinatorRole role = roles.isEmpty() ? null : roles.get(OrderScope.of(params));
        if (role != null && isReplaceable(peer, params) && role.hasStopped(peer)) {
            return isInTransition(params, candidates);
        }
        return (isFirstServing(peer, candidates) && (role != null || mayLeadUnannounced(peer)))
                || (role != null && role.mayBeWith(peer))
                || isInTransition(params, candidates);
    }

    /**
     * Returns true if a grant of the peer would free the write from waiting for it. A grant covers no local updates, and the peer
     * passes over a node that is closing.
     */
    private boolean isReplaceable(NodeId peer, RequestParameters write) {
        return shard.peers().isDemoted(peer)
                && !isResigning
                && !write.isLocal()
                && !roles.containsKey(new OrderScope(write.replicaId(), true));
    }

    /**
     * Called at each announcement of a peer's demotion. Claims the roles that the peer may have, so that this node's deletes
     * need not wait for it. The deletes of counters wait for every replica node anyway.
     */
    public void onDemoted(NodeId peer) {
        int claims = 0;
        for (OrderScope scope : List.copyOf(roles.keySet())) {
            BucketDefinition bucket =
                    shard.state().bucket(scope.replica().bucket()).orElse(null);
            if (bucket != null && needsTakeover(scope, bucket, peer) && claims++ < MAX_TAKEOVERS) {
                roles.get(scope).takeOver(bucket);
            }
        }
    }

    private boolean needsTakeover(OrderScope scope, BucketDefinition bucket, NodeId peer) {
        CoordinatorRole role = roles.get(scope);
        // Two demoted nodes would take the role from each other for ever.
        if (isResigning
                || shard.peers().isDemoted(shard.self())
                || scope.local()
                || bucket.options().counters()
                || role.hasStopped(peer)
                || role.isTakingOver()) {
            return false;
        }
        List<NodeId> candidates = shard.slots(scope.replica(), bucket).updateCoordinators();
        return candidates.contains(shard.self())
                && candidates.contains(peer)
                && (isFirstServing(peer, candidates) || role.mayBeWith(peer));
    }

    /**
     * Returns false if the peer would have claimed a role from this node first. An older release makes no claims. With zones, the
     * first coordinator needs none, and that of local updates asks only its own zone.
     */
    private boolean mayLeadUnannounced(NodeId peer) {
        return !shard.peers().supportsWriteOrder(peer)
                || !shard.state().zoneOf(peer).isEmpty()
                || !shard.zone().isEmpty();
    }

    /** Both a demoted node and the one that takes its place count as first. */
    private boolean isFirstServing(NodeId peer, List<NodeId> candidates) {
        for (int i = 0; i < candidates.size(); i++) {
            NodeId node = candidates.get(i);
            boolean isServing = node.equals(shard.self()) || shard.peers().mayBeServing(node);
            if (isServing && (node.equals(peer) || !shard.peers().isDemoted(node))) {
                return node.equals(peer);
            }
        }
        return false;
    }

    private boolean isInTransition(RequestParameters params, List<NodeId> candidates) {
        long since = shard.now() - TRANSITION_NANOS;
        long createdEpoch = params.replicaId().bucket();
        for (int i = 0; i < candidates.size(); i++) {
            PeerArrival arrival = arrivals.get(candidates.get(i));
            if (arrival == null
                    ? shard.peers().isArriving(candidates.get(i))
                    : arrival.nanos - since > 0 && arrival.epoch >= createdEpoch) {
                return true;
            }
        }
        return adoptedAt - since > 0 && params.slotsEpoch(shard.state()) > Math.max(settledEpoch, createdEpoch);
    }

    /** Called when a peer has connected, or responds again. The two nodes may have passed over each other. */
    public void onArrived(NodeId peer) {
        arrivals.put(
                peer,
                new PeerArrival(
                        shard.now(), Math.max(shard.epoch(), shard.peers().handshakeEpoch(peer))));
        roles.forEach((scope, role) -> {
            if (scope.peers(shard).contains(peer)) {
                role.onArrived(peer);
            }
        });
    }

    /** Drops what is known about a node that is neither a member nor connected. */
    public void forget(NodeId peer) {
        roles.values().forEach(role -> role.forget(peer));
        arrivals.remove(peer);
    }

    /** @param older null if the lane has had no state */
    void onStateChanged(ClusterState older, ClusterState newer) {
        if (older == null || shard.now() - adoptedAt >= TRANSITION_NANOS) {
            settledEpoch = older == null ? 0 : older.epoch();
        }
        adoptedAt = shard.now();
        if (older != null) {
            if (older.level() < ClusterLevel.LOCAL_WRITES && newer.level() >= ClusterLevel.LOCAL_WRITES) {
                reorderedEpoch = newer.epoch();
            }

            roles.keySet()
                    .removeIf(scope -> newer.bucket(scope.replica().bucket()).isEmpty());
        }
    }
}
