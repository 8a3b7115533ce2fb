package io.whorl.core.ring.state;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.Layout;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.Ring;
import io.whorl.core.ring.placement.Placement;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Derives the state of a separate cluster that is created from copied data directories.
 *
 * <p>Each copied node derives the state on its own, so the result depends only on the original state and the new name.
 * Nodes with equal original states get equal new states, and a node that knew a later epoch than another is still ahead
 * of it.
 */
public final class ClonedClusterState {
    private ClonedClusterState() {}

    /**
     * Returns the cloned state. It has the same epoch and a different cluster id, and the members' addresses are
     * unknown until the members announce them.
     *
     * @param original the state of the cluster that was copied
     * @param name the new cluster's name
     */
    public static ClusterState of(ClusterState original, String name) {
        List<Member> members =
                original.members().stream().map(Member::withoutAddress).toList();
        return new ClusterState(
                id(original.id(), name),
                original.lineage(),
                name,
                original.epoch(),
                members,
                original.removed(),
                original.buckets(),
                original.layout(),
                original.voters(),
                original.retirement(),
                original.level(),
                original.moveBandwidth());
    }

    /**
     * Returns the state of a cluster whose only member is a former member of the original. That node owns every
     * partition, and so serves whatever its directory still contains.
     *
     * @param original a state in which the node is removed
     */
    public static ClusterState ofFormerMember(ClusterState original, String name, NodeId node) {
        List<Member> members =
                List.of(Member.of(node, new Address("unknown", 0)).withoutAddress());
        Ring ring = Placement.plan(members, original.ring().partitions(), Optional.empty());
        return new ClusterState(
                id(original.id(), name + " " + node),
                original.lineage(),
                name,
                original.epoch(),
                members,
                List.of(),
                original.buckets(),
                Layout.stable(ring, original.epoch()),
                List.of(node),
                original.retirement(),
                original.level(),
                original.moveBandwidth());
    }

    private static ClusterId id(ClusterId original, String name) {
        long hash = KeyHash.of((original + " " + name).getBytes(StandardCharsets.US_ASCII));
        return new ClusterId(hash == 0 || hash == original.value() ? ~original.value() | 1 : hash);
    }
}
