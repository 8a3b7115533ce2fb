package io.whorl.core.coordinate;

import io.whorl.core.message.Delivery;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.message.OrderMessage.SubtotalClaim;
import io.whorl.core.message.OrderMessage.SubtotalGrant;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.state.ClusterState;
import io.whorl.core.store.layout.ReplicaHealth;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.CounterRestart;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import io.whorl.core.version.Subtotal;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Lets an add take over the subtotals that no replica continues, such as those of former members. A subtotal counts twice if
 * two writes take it over. So the coordinator first claims the counter from <em>all</em> its replica nodes, and takes over
 * only the subtotals that each of them grants:
 *
 * <ul>
 *   <li>A node grants the subtotals that it has and does not own. No replica has then replaced them, or will continue them.
 *   <li>A node that grants gives up its own claim, so at most one of two overlapping claims is used.
 *   <li>A write that has replaced a subtotal may be on no replica, if its coordinator has lost it or has lost its slot. A node
 *       therefore grants nothing until such a write has arrived; see {@link #isSettled}.
 * </ul>
 *
 * <p>A claim that fails changes nothing, and a later add claims again. Confined to the shard's lane. See
 * docs/internals/replication.md, "Abandoned subtotals".
 */
public final class SubtotalClaims {
    private static final long SETTLE_NANOS = 30_000_000_000L;

    /** A claim ends after this time. Unless an add has used it, the counter is not claimed again before. */
    private static final long CLAIM_NANOS = 5_000_000_000L;

    private static final int MAX_CLAIMS = 1_024;

    /** An add waits this long for the grants. Later grants serve the next add. */
    private static final long WAIT_NANOS = 20_000_000L;

    /** With this many subtotals for each replica, an add waits for distant nodes too, because adds seem to be rare. */
    private static final int MAX_SUBTOTALS_PER_REPLICA = 4;

    private final ShardContext shard;
    private final Map<ClaimedCounter, OpenClaim> claims = new LinkedHashMap<>();

    /** When this lane started, or last learned that replicas have moved. */
    private long movedAt;

    private record ClaimedCounter(ReplicaId replica, ByteKey key) {
        ClaimedCounter(RequestParameters add) {
            this(add.replicaId(), new ByteKey(add.key()));
        }
    }

    SubtotalClaims(ShardContext shard) {
        this.shard = shard;
    }

    /**
     * Claims the counter of an add if it has abandoned subtotals.
     *
     * @param read what the add's prior read has found; empty if the add needs no other replica's record
     * @return a test whether the add should still wait for the grants
     */
    public BooleanSupplier claimIfNeeded(RequestParameters add, Record read) {
        List<NodeId> nodes = shard.slots(add.replicaId(), add.bucket()).slots().writers();
        boolean mayBeNeeded = read.isEmpty() || read.siblings().size() > nodes.size();
        if (!mayBeNeeded || claims.size() >= MAX_CLAIMS || claims.containsKey(new ClaimedCounter(add))) {
            return () -> false;
        }
        Replica replica = shard.replica(add.replicaId()).orElse(null);
        List<Sibling> foreign = replica == null
                ? List.of()
                : StorageFailure.getUnlessQuarantined(() -> replica.foreignSubtotals(add.key()), failure -> List.of());
        if (!hasAbandoned(foreign, nodes.size()) || !nodes.stream().allMatch(this::canGrant) || !isSettled(replica)) {
            return () -> false;
        }
        OpenClaim claim = new OpenClaim(new ClaimedCounter(add), dotsOf(foreign));
        claim.start(nodes, replica.fingerprint());
        boolean isOverdue = foreign.size() >= MAX_SUBTOTALS_PER_REPLICA * nodes.size();
        boolean isNear = nodes.stream().noneMatch(shard.peers()::isDistant);
        long waitUntil = shard.now() + (isOverdue ? CLAIM_NANOS : isNear ? WAIT_NANOS : 0);
        return () -> claim.isPending() && shard.now() - waitUntil < 0;
    }

    /** Returns true if the other replicas cannot own all these subtotals. Without an origin, a subtotal belongs to its actor. */
    private static boolean hasAbandoned(List<Sibling> foreign, int replicas) {
        Set<Object> owners = new LinkedHashSet<>();
        for (Sibling sibling : foreign) {
            long origin = Subtotal.of(sibling).origin();
            if (sibling.dot().actor().role() == ActorRole.FALLBACK) {
                return true;
            }
            owners.add(
                    origin == CounterRestart.untagged(origin)
                            ? origin
                            : sibling.dot().actor());
        }
        return owners.size() >= replicas;
    }

    private boolean canGrant(NodeId node) {
        return node.equals(shard.self())
                || (shard.peers().mayBeServing(node) && shard.peers().supportsWriteOrder(node));
    }

    /**
     * Returns true if no write that this replica or a former one has lost can still arrive. Such a write may be in a message or
     * in a hint. So every member must have been responding without hints, until well after the last start, rebuild or move.
     */
    private boolean isSettled(Replica replica) {
        int partition = replica.id().partition();
        Layout layout = shard.state().layout();
        if (replica.health() != ReplicaHealth.HEALTHY
                || layout.move(partition).isPresent()
                || layout.formerReplicas().stream().anyMatch(former -> former.partition() == partition)) {
            return false;
        }
        long settledNanos = Math.min(shard.now() - movedAt, replica.nanosSinceRebuild(shard.now())) - SETTLE_NANOS;
        return settledNanos >= 0
                && !shard.mayHintsBeInFlight()
                && (shard.state().members().size() == 1 || shard.haveAllReportedNoHints(settledNanos));
    }

    /** Returns the subtotals that an add may take over, and ends their claim. Must be called in the same step as the write. */
    public DotSet take(RequestParameters add) {
        OpenClaim claim = claims.isEmpty() ? null : claims.get(new ClaimedCounter(add));
        if (claim == null || claim.isPending() || claim.granted.isEmpty()) {
            return DotSet.empty();
        }
        claims.remove(claim.counter);
        claim.expiry.cancel();
        // A node that has fallen silent since its grant may have deleted the counter without this node.
        List<NodeId> nodes = shard.slots(add.replicaId(), add.bucket()).slots().writers();
        return nodes.stream().allMatch(this::canGrant) ? claim.granted : DotSet.empty();
    }

    /** Responds to a peer's claim. */
    public void serve(Delivery delivery, SubtotalClaim request, Replica replica) {
        DotSet foreign = dotsOf(replica.foreignSubtotals(request.key()));
        OpenClaim own = claims.get(new ClaimedCounter(replica.id(), new ByteKey(request.key())));
        boolean grants = isSettled(replica) && !hasPriority(delivery.from(), replica, request.key(), own);
        if (grants && own != null) {
            own.giveUp();
        }
        shard.respond(
                delivery, new SubtotalGrant(request.request(), request.replica(), grants ? foreign : DotSet.empty()));
    }

    /**
     * Returns true if this node is to take over the subtotals itself. While the first replica node is adding, it always does,
     * because its ordered adds would mistake a vanished subtotal for the beginning of a delete, and wait.
     */
    private boolean hasPriority(NodeId peer, Replica replica, byte[] key, OpenClaim own) {
        List<NodeId> order = shard.slots(replica.id(), replica.bucket()).updateCoordinators();
        int rank = order.indexOf(shard.self());
        return (rank == 0 && shard.updateFences().hasRecentChain(replica, key))
                || (own != null && own.isPending() && rank < order.indexOf(peer));
    }

    /** @param older null if the lane has had no state */
    void onStateChanged(ClusterState older, ClusterState newer) {
        if (older == null || !older.layout().equals(newer.layout())) {
            movedAt = shard.now();
            claims.values().forEach(OpenClaim::giveUp);
        }
    }

    private static DotSet dotsOf(List<Sibling> subtotals) {
        return DotSet.of(subtotals.stream().map(Sibling::dot).toList());
    }

    private final class OpenClaim implements InFlightRequest {
        private final ClaimedCounter counter;
        private final Set<NodeId> awaited = new TreeSet<>();

        /** The subtotals that all responses so far have granted. */
        private DotSet granted;

        private long number;
        private Lane.Timer expiry;

        OpenClaim(ClaimedCounter counter, DotSet foreign) {
            this.counter = counter;
            this.granted = foreign;
        }

        void start(List<NodeId> nodes, long fingerprint) {
            claims.put(counter, this);
            expiry = shard.schedule(CLAIM_NANOS, () -> {
                giveUp();
                claims.remove(counter, this);
            });
            awaited.addAll(nodes);
            awaited.remove(shard.self());
            if (isPending()) {
                number = shard.requests().add(this);
                SubtotalClaim request = new SubtotalClaim(number, counter.replica, fingerprint, counter.key.bytes());
                awaited.forEach(node -> shard.send(node, request));
            }
        }

        boolean isPending() {
            return !awaited.isEmpty();
        }

        void giveUp() {
            granted = DotSet.empty();
            if (isPending()) {
                awaited.clear();
                shard.requests().remove(number);
            }
        }

        @Override
        public void onResponse(NodeId from, ReplicaMessage response) {
            granted = response instanceof SubtotalGrant grant ? granted.intersect(grant.subtotals()) : DotSet.empty();
            if (granted.isEmpty()) {
                giveUp();
            } else if (awaited.remove(from) && !isPending()) {
                shard.requests().remove(number);
            }
        }

        @Override
        public void onDisconnected(NodeId node) {
            if (awaited.contains(node)) {
                giveUp();
            }
        }

        @Override
        public boolean awaits(NodeId node) {
            return false;
        }

        @Override
        public void onStateChanged(ClusterState state) {
            // A move ends all claims, including those that are granted and so are not in flight.
        }

        @Override
        public void abort(FailureType kind, String detail) {
            giveUp();
        }
    }
}
