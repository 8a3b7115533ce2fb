package io.whorl.core.transfer;

import io.whorl.core.message.MoveMessage;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaContext;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.state.ClusterState;
import io.whorl.core.version.DotSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Finds the dots that every complete replica has stored durably, for all partitions of a lane. A replica that is not healthy, or
 * whose node does not respond in time, counts as having none.
 */
final class ReplicatedDotsQuery {
    private static final long POLL_NANOS = 50_000_000L;
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    private final ReplicaContext shard;
    private final ReplicaRegistry replicas;
    private final ClusterState state;
    private final long startedAt;
    private final Consumer<Map<ReplicaId, DotSet>> consumer;
    private final Map<Integer, SeenSetQueries> pending = new TreeMap<>();
    private final Map<ReplicaId, DotSet> replicated = new TreeMap<>();

    ReplicatedDotsQuery(
            ReplicaContext shard,
            ReplicaRegistry replicas,
            IntPredicate lanePartitions,
            Consumer<Map<ReplicaId, DotSet>> consumer) {
        this.shard = shard;
        this.replicas = replicas;
        this.state = shard.state();
        this.startedAt = shard.now();
        this.consumer = consumer;
        IntStream.range(0, state.ring().partitions())
                .filter(lanePartitions)
                .forEach(partition -> pending.put(
                        partition,
                        new SeenSetQueries(shard, partition, state.layout().slotChangeEpoch(partition))));
    }

    void onResponse(NodeId from, MoveMessage.SeenSetsResponse response) {
        Optional.ofNullable(pending.get(response.partition())).ifPresent(queries -> queries.accept(from, response));
    }

    /** Sends the queries, and repeats them until it has called the consumer. */
    void poll() {
        if (pending.isEmpty() || shard.now() - startedAt >= TIMEOUT_NANOS) {
            consumer.accept(replicated);
        } else {
            shard.schedule(POLL_NANOS, this::poll);
            pending.keySet().removeIf(this::tryComplete);
        }
    }

    private boolean tryComplete(int partition) {
        SeenSetQueries queries = pending.get(partition);
        List<NodeId> silent = state.buckets().stream()
                .flatMap(bucket -> state.slots(bucket, partition).readers().stream())
                .filter(node -> !node.equals(shard.self()) && !queries.hasResponded(node))
                .toList();
        if (!silent.isEmpty()) {
            silent.forEach(node -> queries.query(node, false));
            return false;
        }
        for (BucketDefinition bucket : state.buckets()) {
            ReplicaId id = new ReplicaId(bucket.number(), partition);
            state.slots(bucket, partition).readers().stream()
                    .map(node -> node.equals(shard.self()) ? localDots(id) : queries.durable(node, id.bucket()))
                    .map(dots -> dots.orElse(DotSet.empty()))
                    .reduce(DotSet::intersect)
                    .ifPresent(dots -> replicated.put(id, dots));
        }
        return true;
    }

    private Optional<DotSet> localDots(ReplicaId id) {
        return replicas.isIdle(id) ? Optional.empty() : replicas.serving(id).map(Replica::durable);
    }
}
