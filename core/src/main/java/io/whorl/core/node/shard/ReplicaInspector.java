package io.whorl.core.node.shard;

import io.whorl.core.node.shard.ReplicaSnapshot.SnapshotRecord;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the replicas of a lane, for tests and checkers. */
final class ReplicaInspector {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaInspector.class);

    private ReplicaInspector() {}

    static List<ReplicaSnapshot> snapshots(ReplicaRegistry replicas) {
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
