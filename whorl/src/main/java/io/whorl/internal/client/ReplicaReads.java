package io.whorl.internal.client;

import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.value.Callback;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.internal.call.DataCall.ReadCall;
import java.util.function.Predicate;

/** Starts a client's gets as a {@link ReplicaRead} where that is possible. Thread-safe. */
final class ReplicaReads {

    private final MemberConnections connections;
    private final Predicate<NodeId> isUsable;
    private volatile ReplicaChoice choice;

    ReplicaReads(MemberConnections connections) {
        this.connections = connections;
        this.isUsable = connections::servesReplicaReads;
    }

    /** Starts the read, or returns false if it needs a coordinator. */
    boolean tryStart(
            BucketDefinition bucket,
            int partition,
            ReadCall read,
            Callback<ReadResult> callback,
            ReplicaRead.FallbackListener listener) {
        if (read.presenceOnly()) {
            return false;
        }
        ReplicaChoice current = currentChoice();
        NodeId[] nodes = current.choose(bucket, partition, read.options().quorum(), isUsable);
        if (nodes == null || isAnyAvoided(nodes, partition)) {
            return false;
        }
        new ReplicaRead(connections, bucket, read, current, nodes, callback, listener).start();
        return true;
    }

    /** While one of the nodes is sick, gets go to a healthy coordinator. */
    private boolean isAnyAvoided(NodeId[] nodes, int partition) {
        for (NodeId node : nodes) {
            if (connections.isAvoided(node, partition, false)) {
                return true;
            }
        }
        return false;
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
}
