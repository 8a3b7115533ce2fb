package io.whorl.internal.request;

import io.whorl.api.Holder;
import io.whorl.core.node.request.Gateway;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.List;

/** Computes the replica nodes of a key from the local view of the cluster. */
public final class ReplicaLocator {
    private ReplicaLocator() {}

    /** Returns the nodes in the order of the key's preference list, for the bucket's current number of replicas. */
    public static List<Holder> replicaNodes(RequestDispatcher requests, BucketDefinition definition, byte[] key) {
        if (requests.isClosed()) {
            throw requests.closedException();
        }
        Gateway node = requests.node();
        ClusterState state = node.state().orElseThrow();
        int partition = KeyHash.partition(definition.hash(key), state.ring().partitions());
        int replicas = node.currentOptions(definition).replicas();
        List<Holder> nodes = new ArrayList<>();
        for (var id : state.ring().primaries(partition, replicas)) {
            String address = state.member(id).orElseThrow().address().toString();
            nodes.add(new Holder(id.toString(), address, id.equals(node.id()), node.isReachable(id)));
        }
        return List.copyOf(nodes);
    }
}
