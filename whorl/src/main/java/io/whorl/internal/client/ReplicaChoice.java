package io.whorl.internal.client;

import io.whorl.core.node.request.ReplicaOnly;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;

/** Chooses the replica nodes that a client reads itself, in one cluster state. Thread-safe. */
final class ReplicaChoice {
    private static final Readers NONE = new Readers(List.of(), 0, 0);

    private final ClusterState state;
    private final String zone;
    private final ReplicaOnly replicaOnly;
    private final Map<Long, AtomicReferenceArray<Readers>> byBucket = new ConcurrentHashMap<>();

    /**
     * The replica nodes of one partition in the order in which to ask them, and the bucket's R.
     *
     * @param near how many of the nodes, from the first, are in the client's zone
     */
    private record Readers(List<NodeId> nodes, int quorum, int near) {}

    /** @param zone the zone of the client; {@code ""} for none */
    ReplicaChoice(ClusterState state, String zone) {
        this.state = state;
        this.zone = zone;
        this.replicaOnly = new ReplicaOnly(state.epoch(), state.lineage());
    }

    ClusterState state() {
        return state;
    }

    /** Returns the condition under which the chosen nodes may answer. */
    ReplicaOnly replicaOnly() {
        return replicaOnly;
    }

    /**
     * Returns R usable replica nodes, or null if the read needs a coordinator. With R = 1 it has no use for another node.
     *
     * @param quorum the request's R; 0 for the bucket's, or {@link ReplicaSlots#LOCAL_QUORUM}
     */
    NodeId[] choose(BucketDefinition bucket, int partition, int quorum, Predicate<NodeId> isUsable) {
        Readers readers = readers(bucket.number(), partition);
        // A client with a zone leaves other zones to a near coordinator, which knows how long each of them takes.
        int eligible = zone.isEmpty() ? readers.nodes.size() : readers.near;
        int required = quorum == ReplicaSlots.LOCAL_QUORUM
                ? readers.near / 2 + 1
                : Math.min(quorum == 0 ? readers.quorum : quorum, readers.nodes.size());
        if (required < 2) {
            return null;
        }
        NodeId[] chosen = new NodeId[required];
        int count = 0;
        for (int i = 0; i < eligible && count < required; i++) {
            if (isUsable.test(readers.nodes.get(i))) {
                chosen[count++] = readers.nodes.get(i);
            }
        }
        return count == required ? chosen : null;
    }

    private Readers readers(long bucket, int partition) {
        AtomicReferenceArray<Readers> partitions = byBucket.get(bucket);
        if (partitions == null) {
            partitions = new AtomicReferenceArray<>(state.ring().partitions());
            byBucket.put(bucket, partitions);
        }
        Readers readers = partitions.get(partition);
        if (readers == null) {
            readers = computeReaders(bucket, partition);
            partitions.set(partition, readers);
        }
        return readers;
    }

    /** Leaves counters, which differ too often, and everything that is changing to a coordinator. */
    private Readers computeReaders(long number, int partition) {
        Optional<BucketDefinition> bucket = state.bucket(number);
        if (bucket.isEmpty()
                || bucket.get().options().counters()
                || state.retirement().freeze().isPresent()) {
            return NONE;
        }
        ReplicaSlots slots = state.slots(bucket.get(), partition);
        List<NodeId> nodes = new ArrayList<>(slots.readers());
        if (!nodes.equals(slots.writers()) || nodes.size() != slots.count() || nodes.size() != slots.readSlotCount()) {
            return NONE;
        }
        int near = zone.isEmpty()
                ? 0
                : (int) nodes.stream()
                        .filter(node -> state.zoneOf(node).equals(zone))
                        .count();
        // These are the nodes that the first one would ask as the coordinator, so no read travels farther.
        String firstZone = near > 0 ? zone : state.zoneOf(nodes.get(0));
        nodes.sort(Comparator.comparing(node -> !state.zoneOf(node).equals(firstZone)));
        return new Readers(List.copyOf(nodes), slots.readQuorum(), near);
    }
}
