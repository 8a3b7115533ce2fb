package io.whorl.internal.client;

import io.whorl.core.admission.AdmissionController;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.Callback;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.state.ClusterState;
import io.whorl.internal.call.DataCall.ReadCall;
import java.util.function.Predicate;

/** Starts a client's gets as a {@link ReplicaRead} where that is possible. Thread-safe. */
final class ReplicaReads {
    private static final long MIN_LATE_NANOS = 10_000_000L;
    private static final int LATE_LATENCY_FACTOR = 4;
    private static final int MAX_LATE_DIVISOR = 8;

    /** With more requests in flight to a member, a late response is probably queued, and a second read only adds load. */
    private static final int MAX_HEDGED_REQUESTS = 64;

    private final MemberConnections connections;
    private final Predicate<NodeId> isUsable;
    private volatile ReplicaChoice choice;

    ReplicaReads(MemberConnections connections) {
        this.connections = connections;
        this.isUsable = connections::servesReplicaReads;
    }

    /**
     * Starts the read, or returns false if it needs a coordinator.
     *
     * @param admission the controller that has admitted the read
     */
    boolean tryStart(
            BucketDefinition bucket,
            int partition,
            ReadCall read,
            AdmissionController admission,
            Callback<ReadResult> callback,
            ReplicaRead.FallbackListener listener) {
        if (read.presenceOnly()) {
            return false;
        }
        ReplicaChoice current = currentChoice();
        NodeId[] nodes = current.choose(bucket, partition, read.options().quorum(), isUsable);
        if (nodes == null) {
            return false;
        }
        new ReplicaRead(connections, bucket, read, current, nodes, callback, listener)
                .start(lateNanos(admission, read.options().timeoutNanos()));
        return true;
    }

    private ReplicaChoice currentChoice() {
        ClusterState state = connections.state().orElseThrow();
        ReplicaChoice current = choice;
        if (current == null || current.state() != state) {
            current = new ReplicaChoice(state, connections.zone().name());
            choice = current;
        }
        return current;
    }

    /** The fallback takes the place of a coordinator's hedged read. */
    private static long lateNanos(AdmissionController admission, long timeoutNanos) {
        long max = timeoutNanos / MAX_LATE_DIVISOR;
        long usual = Math.max(
                MIN_LATE_NANOS, LATE_LATENCY_FACTOR * admission.concurrency().meanLatency());
        return admission.inFlight() > MAX_HEDGED_REQUESTS ? max : Math.min(max, usual);
    }
}
