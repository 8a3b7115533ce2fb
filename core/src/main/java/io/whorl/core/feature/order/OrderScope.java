package io.whorl.core.feature.order;

import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterState;
import java.util.List;

/**
 * The updates that have one coordinator at a time.
 *
 * @param local true for the replica's updates with a local quorum in this node's zone, and false for all its others
 */
public record OrderScope(ReplicaId replica, boolean local) {
    static OrderScope of(RequestParameters params) {
        return new OrderScope(params.replicaId(), params.isLocal());
    }

    /** Returns true if a handover has to wait for this write. A local handover must not wait for another zone. */
    public boolean includes(RequestParameters write) {
        return replica.equals(write.replicaId()) && (!local || write.isLocal());
    }

    /** Returns the other nodes that may coordinate these updates, or may still be completing some. */
    List<NodeId> peers(ShardContext shard) {
        ClusterState state = shard.state();
        return state.bucket(replica.bucket()).stream()
                .flatMap(bucket -> state.replicaNodes(bucket, replica.partition()).stream())
                .filter(node -> !node.equals(shard.self()))
                .filter(node -> !local || state.zoneOf(node).equals(shard.zone()))
                .toList();
    }

    boolean hasDistantPeer(ShardContext shard) {
        return shard.peers().hasDistantPeers() && peers(shard).stream().anyMatch(shard.peers()::isDistant);
    }

    long slotsEpoch(ShardContext shard) {
        return shard.state().layout().slotChangeEpoch(replica.partition());
    }
}
