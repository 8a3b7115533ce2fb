package io.whorl.core.repair.transfer;

import io.whorl.core.message.MoveMessage;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.List;

/**
 * Drops this node's former replicas of a partition. A replica is dropped once every complete replica node has stored
 * all of its seen dots durably, and knows the epoch of the slot change.
 *
 * <p>Full nodes that lack some of each other's writes would wait for each other for ever. A full node therefore needs only one
 * replica node to have all of its dots. The move has already given each acknowledged write its quorum without this node.
 */
final class FormerReplicaCleanup {
    private final ReplicaContext shard;
    private final SlotMover.TransferServices services;
    private final int partition;
    private final SeenSetQueries queries;
    private boolean syncing;
    private boolean dropped;

    FormerReplicaCleanup(ReplicaContext shard, SlotMover.TransferServices services, int partition, long slotsEpoch) {
        this.shard = shard;
        this.services = services;
        this.partition = partition;
        this.queries = new SeenSetQueries(shard, partition, slotsEpoch, services.tickNanos());
    }

    /** Returns true if this cleanup is based on the slot change of the given epoch. */
    boolean matches(long slotsEpoch) {
        return queries.slotsEpoch() == slotsEpoch;
    }

    void onResponse(NodeId from, MoveMessage.SeenSetsResponse response) {
        if (queries.accept(from, response)) {
            step();
        }
    }

    void step() {
        if (dropped) {
            services.reports().dropped(partition, queries.slotsEpoch());
            return;
        }
        boolean areAllErased = true;
        for (Replica replica : formerReplicas()) {
            if (isDrained(replica)) {
                services.erase().accept(replica.id());
            } else {
                areAllErased = false;
            }
        }
        if (areAllErased && !syncing) {
            syncing = true;
            shard.syncs().afterSync(() -> {
                dropped = true;
                services.reports().dropped(partition, queries.slotsEpoch());
            });
        }
    }

    private List<Replica> formerReplicas() {
        ClusterState state = shard.state();
        List<Replica> former = new ArrayList<>();
        for (BucketDefinition bucket : state.buckets()) {
            ReplicaId id = new ReplicaId(bucket.number(), partition);
            Replica replica =
                    services.replicas().isIdle(id) ? null : services.replicas().get(id);
            if (replica != null && !state.slots(bucket, partition).isWriter(shard.self())) {
                former.add(replica);
            }
        }
        return former;
    }

    private boolean isDrained(Replica replica) {
        ReplicaId id = replica.id();
        BucketDefinition bucket = shard.state().bucket(id.bucket()).orElseThrow();
        List<NodeId> replicaNodes = shard.state().slots(bucket, partition).readers();
        boolean drained = replica.isReadable() && !replicaNodes.isEmpty();
        for (NodeId node : replicaNodes) {
            if (!drained || !hasAllDots(node, replica)) {
                drained = false;
                queries.query(node, false);
            }
        }
        return (drained && !services.antiEntropy().hasToPush(id, replicaNodes))
                || (!shard.hasSpace() && isDrainedToOne(replica, replicaNodes));
    }

    private boolean isDrainedToOne(Replica replica, List<NodeId> replicaNodes) {
        ReplicaId id = replica.id();
        return replica.isReadable()
                && replicaNodes.stream()
                        .allMatch(node -> queries.durable(node, id.bucket()).isPresent())
                && replicaNodes.stream()
                        .anyMatch(node -> hasAllDots(node, replica)
                                && !services.antiEntropy().hasToPush(id, List.of(node)));
    }

    private boolean hasAllDots(NodeId node, Replica replica) {
        return queries.durable(node, replica.id().bucket())
                .filter(durable -> durable.containsAll(replica.seen()))
                .isPresent();
    }
}
