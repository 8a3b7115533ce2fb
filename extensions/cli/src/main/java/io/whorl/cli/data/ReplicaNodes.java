package io.whorl.cli.data;

import io.whorl.api.Holder;
import java.util.List;
import java.util.stream.Collectors;

/** The output of {@code where} without versions. Public because it is serialized by reflection. */
public record ReplicaNodes(String bucket, List<Holder> nodes) {
    @Override
    public String toString() {
        return "the replica nodes of a key of bucket '" + bucket + "'"
                + nodes.stream()
                        .map(node -> "\n" + node.nodeId() + "  " + node.address() + "  "
                                + (node.reachable() ? "reachable" : "not reachable"))
                        .collect(Collectors.joining());
    }
}
