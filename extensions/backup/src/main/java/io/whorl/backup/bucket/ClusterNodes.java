package io.whorl.backup.bucket;

import io.whorl.BucketOperations;
import io.whorl.ClusterMember;
import io.whorl.NodeOperations;
import io.whorl.WhorlClient;
import java.util.List;

/** Finds the nodes that a node or a client can ask for their status and metrics. */
public final class ClusterNodes {
    private ClusterNodes() {}

    /** Returns the local node, or all members that the client is connected to. */
    public static List<NodeOperations> of(BucketOperations cluster) {
        if (cluster instanceof WhorlClient client) {
            return client.members().stream()
                    .filter(ClusterMember::reachable)
                    .map(member -> client.node(member.nodeId()))
                    .toList();
        }
        return cluster instanceof NodeOperations node ? List.of(node) : List.of();
    }
}
