package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.version.DotSet;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.List;
import java.util.Optional;

/**
 * Checks that only replica nodes report a key as absent. A replica fills its response with its seen-set, so the
 * response's context is never empty once the replica has seen any write. A read that returns an empty context has
 * therefore relied on fallback nodes alone. The check is skipped if a replica loses data during the read.
 */
final class AbsenceCheck {
    private final History history;

    AbsenceCheck(History history) {
        this.history = history;
    }

    /** Called when a read begins. */
    void onReadStarted(ReplicaId replica, ClientRequest read) {
        read.hostsWithSeenWrites = history.hostRegistry().all().stream()
                .filter(host -> hasSeenWrites(host, replica))
                .toList();
    }

    private boolean hasSeenWrites(SimulatedHost host, ReplicaId replica) {
        return !history.replica(replica).seenBy(host.index()).bases().isEmpty();
    }

    /** Called when a read has returned; {@code context} is the context of its result. */
    void onReadCompleted(ReplicaId replica, ClientRequest read, DotSet context) {
        if (context.isEmpty()
                && history.replica(replica).lastLossAt < read.startedAt
                && allReplicasHaveSeenWrites(replica, read)) {
            history.reportViolation(
                    Checker.HIDDEN_VALUE,
                    read
                            + " returns an empty context, which no replica node can have sent:"
                            + " all have seen writes of replica "
                            + replica);
        }
    }

    /**
     * Returns true if every node that was a replica node since the read began had a non-empty seen-set with which to
     * fill its response, both then and now. A node that gets its slot meanwhile may respond before its first write arrives.
     */
    private boolean allReplicasHaveSeenWrites(ReplicaId replica, ClientRequest read) {
        boolean anyReplica = false;
        for (ClusterState state : history.epochs().from(read.epoch)) {
            Optional<BucketDefinition> bucket = state.bucket(replica.bucket());
            List<NodeId> readers = bucket.map(definition ->
                            state.slots(definition, replica.partition()).readers())
                    .orElse(List.of());
            for (NodeId reader : readers) {
                SimulatedHost host = history.hostRegistry().hostOf(reader);
                if (host == null
                        || !reader.equals(host.id())
                        || !read.hostsWithSeenWrites.contains(host)
                        || !hasSeenWrites(host, replica)) {
                    return false;
                }
                anyReplica = true;
            }
        }
        return anyReplica;
    }
}
