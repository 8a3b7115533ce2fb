package io.whorl.core.coordinate;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Ring;
import io.whorl.core.testing.WorldNode;
import java.util.List;

/** Resolves a key's preference list to the nodes of a test. */
public final class TestPreferenceList {
    private TestPreferenceList() {}

    public static List<WorldNode> replicaNodes(List<WorldNode> nodes, BucketDefinition bucket, String key) {
        return nodes(
                nodes,
                ring(nodes).primaries(partition(nodes, key), bucket.options().replicas()));
    }

    public static List<WorldNode> fallbacks(List<WorldNode> nodes, BucketDefinition bucket, String key) {
        return nodes(
                nodes,
                ring(nodes).preferenceList(partition(nodes, key)).stream()
                        .skip(bucket.options().replicas())
                        .toList());
    }

    private static int partition(List<WorldNode> nodes, String key) {
        return KeyHash.partition(KeyHash.of(WorldNode.bytes(key)), ring(nodes).partitions());
    }

    private static Ring ring(List<WorldNode> nodes) {
        return nodes.get(0).node.state().orElseThrow().ring();
    }

    private static List<WorldNode> nodes(List<WorldNode> nodes, List<NodeId> ids) {
        return ids.stream()
                .map(id -> nodes.stream()
                        .filter(node -> node.id().equals(id))
                        .findFirst()
                        .orElseThrow())
                .toList();
    }
}
