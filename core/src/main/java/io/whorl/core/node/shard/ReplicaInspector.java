package io.whorl.core.node.shard;

import io.whorl.core.node.shard.ReplicaSnapshot.SnapshotRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the replicas of all lanes of a node, for tests and checkers. */
final class ReplicaInspector {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaInspector.class);

    private final List<Shard> shards;
    private final Consumer<StorageException> onFailure;
    private final Queue<ReplicaSnapshot> snapshots = new ConcurrentLinkedQueue<>();
    private final AtomicInteger remaining;

    ReplicaInspector(List<Shard> shards, Consumer<StorageException> onFailure) {
        this.shards = shards;
        this.onFailure = onFailure;
        this.remaining = new AtomicInteger(shards.size());
    }

    /** @param consumer receives all replicas, in order, on one of the lanes */
    void inspect(Consumer<List<ReplicaSnapshot>> consumer) {
        for (Shard shard : shards) {
            shard.runEvenIfStopped(() -> {
                try {
                    snapshots.addAll(snapshots(shard.replicas));
                } catch (StorageException e) {
                    onFailure.accept(e);
                }
                if (remaining.decrementAndGet() == 0) {
                    List<ReplicaSnapshot> all = new ArrayList<>(snapshots);
                    all.sort(Comparator.comparing(ReplicaSnapshot::replica));
                    consumer.accept(all);
                }
            });
        }
    }

    private static List<ReplicaSnapshot> snapshots(ReplicaRegistry replicas) {
        List<ReplicaSnapshot> snapshots = new ArrayList<>();
        for (ReplicaId id : replicas.idleReplicas()) {
            snapshots.add(new ReplicaSnapshot(
                    id, DotSet.empty(), DotSet.empty(), DotSet.empty(), Collections.emptyList(), false));
        }
        for (Replica replica : replicas.openReplicas()) {
            List<SnapshotRecord> records = new ArrayList<>();
            StorageFailure.runUnlessQuarantined(
                    () -> replica.repair()
                            .page(null, Integer.MAX_VALUE)
                            .entries()
                            .forEach(entry -> records.add(new SnapshotRecord(entry.key(), entry.record()))),
                    failure -> LOG.debug("Cannot take a snapshot of replica {}", replica.id(), failure.cause()));
            snapshots.add(new ReplicaSnapshot(
                    replica.id(),
                    replica.seen(),
                    replica.durable(),
                    replica.logged(),
                    records,
                    replica.quarantineReason().isPresent()));
        }

        return snapshots;
    }
}
