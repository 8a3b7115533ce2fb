package io.whorl.core.repair;

import io.whorl.core.ring.NodeId;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The other nodes that have one of this node's replicas, in one epoch.
 *
 * @param all all other nodes that have the replica, are receiving it, or are about to drop it
 * @param sources the nodes from which this replica pulls
 * @param replicaNodes the nodes that own a slot or are about to
 * @param rejoined the nodes that may have lost and regained a slot since they were last known, so that their repair
 *     state must be reset
 */
public record ReplicaPeers(Set<NodeId> all, Set<NodeId> sources, Set<NodeId> replicaNodes, Set<NodeId> rejoined) {

    /** The peers of a replica that takes no part in anti-entropy. */
    public static final ReplicaPeers NONE = new ReplicaPeers(
            Collections.emptySet(), Collections.emptySet(), Collections.emptySet(), Collections.emptySet());

    /** Copies the sets. */
    public ReplicaPeers {
        all = new TreeSet<>(all);
        sources = new TreeSet<>(sources);
        replicaNodes = new TreeSet<>(replicaNodes);
        rejoined = new TreeSet<>(rejoined);
    }
}
