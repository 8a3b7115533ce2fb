package io.whorl.testkit.simulation.checks;

import io.whorl.core.node.shard.ReplicaSnapshot;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.store.index.SizeLedger;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that a node of a settled cluster is within the bound of a bounded bucket. The check adds up the stored records,
 * so it also finds a node whose own count went wrong in a rollback, a rebuild, a move or a restart.
 */
final class BoundCheck {
    private BoundCheck() {}

    /** Returns a description of the excess, or empty if there is none. */
    static Optional<String> excess(BucketDefinition bucket, NodeId node, Map<ReplicaId, ReplicaSnapshot> replicas) {
        long bytes = replicas.values().stream()
                .filter(replica -> replica.replica().bucket() == bucket.number() && !replica.quarantined())
                .flatMap(replica -> replica.records().stream())
                .mapToLong(entry -> SizeLedger.bytesOf(entry.key(), entry.record()))
                .sum();
        long maxBytes = bucket.options().maxBytes().orElse(Long.MAX_VALUE);
        return bytes <= maxBytes
                ? Optional.empty()
                : Optional.of("node " + node + " stores " + bytes + " bytes of bucket " + bucket.name()
                        + ", whose bound is " + maxBytes);
    }
}
