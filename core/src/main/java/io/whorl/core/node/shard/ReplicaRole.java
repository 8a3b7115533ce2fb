package io.whorl.core.node.shard;

import io.whorl.core.repair.ReplicaPeers;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.Move;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.ring.state.BucketGroups;
import io.whorl.core.ring.state.ClusterState;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * This node's part in one partition of a bucket, in one cluster state. It is the same for all buckets of a
 * {@linkplain BucketGroups group}.
 *
 * @param isReplicaNode whether the node owns a slot, is receiving one, or has a former replica
 * @param isWriter whether it owns a slot or is receiving one
 * @param isReader whether its replica is complete
 * @param peers none unless the node is a replica node
 */
record ReplicaRole(boolean isReplicaNode, boolean isWriter, boolean isReader, ReplicaPeers peers) {

    /** @param before the state that the node has applied last, or null */
    static ReplicaRole of(
            NodeId self, ClusterState before, ClusterState newer, BucketDefinition bucket, int partition) {
        Set<NodeId> others = new TreeSet<>(newer.replicaNodes(bucket, partition));
        if (!others.remove(self)) {
            return new ReplicaRole(false, false, false, ReplicaPeers.NONE);
        }
        ReplicaSlots slots = newer.slots(bucket, partition);
        Set<NodeId> replicaNodes = new TreeSet<>(slots.writers());
        replicaNodes.addAll(slots.readers());
        replicaNodes.remove(self);
        Set<NodeId> sources = new TreeSet<>(others);
        if (!slots.isWriter(self)) {
            sources.clear();
        } else if (!slots.isReader(self)) {
            sources.retainAll(slots.readers());
            newer.layout()
                    .move(partition)
                    .filter(move -> move.phase() == Move.MovePhase.COPYING)
                    .flatMap(Move::outgoing)
                    .ifPresent(outgoing -> sources.removeIf(
                            source -> !source.equals(outgoing) && !isNearer(newer, self, source, outgoing)));
        }
        ReplicaPeers peers =
                new ReplicaPeers(others, sources, replicaNodes, possiblyReset(before, newer, partition, others));
        return new ReplicaRole(true, slots.isWriter(self), slots.isReader(self), peers);
    }

    private static boolean isNearer(ClusterState state, NodeId self, NodeId node, NodeId than) {
        String zone = state.zoneOf(self);
        return zone.equals(state.zoneOf(node)) && !zone.equals(state.zoneOf(than));
    }

    /**
     * Returns the peers that may have dropped and regained the replica since they last sent their seen-sets. That is
     * the incoming node of a new move, or all peers if this node has skipped epochs.
     */
    private static Set<NodeId> possiblyReset(
            ClusterState before, ClusterState newer, int partition, Set<NodeId> others) {
        if (before == null
                || before.layout().slotChangeEpoch(partition) == newer.layout().slotChangeEpoch(partition)) {
            return Collections.emptySet();
        }
        if (newer.epoch() > before.epoch() + 1) {
            return others;
        }
        Set<NodeId> reset = new TreeSet<>();
        Optional<Move> move = newer.layout().move(partition);
        if (!move.equals(before.layout().move(partition))) {
            move.flatMap(Move::incoming).ifPresent(reset::add);
        }
        return reset;
    }
}
