package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Space;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.MalformedBytesException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.List;
import java.util.Optional;

/**
 * Checks guarantee P1 when a node drops a former replica. Every complete replica must have durably stored all dots that
 * the former replica had seen; if the node is full, one such replica is enough.
 * In addition, every value that is neither replaced nor expired must be readable on
 * another disk. The check does not apply if the bucket was dropped.
 */
final class DepartureCheck {
    private final History history;

    DepartureCheck(History history) {
        this.history = history;
    }

    /** Called when a host erases a replica, before the batch is applied. */
    void onReplicaErased(SimulatedHost host, ReplicaHistory replica) {
        DotSet seen = replica.seenBy(host.index());
        ClusterState state = host.node() == null ? null : host.node().state().orElse(null);
        Optional<BucketDefinition> bucket = state == null ? Optional.empty() : state.bucket(replica.id.bucket());
        if (bucket.isPresent() && !isDropped(replica)) {
            List<NodeId> readers =
                    state.slots(bucket.get(), replica.id.partition()).readers();
            List<NodeId> replicaNodes = readers.stream()
                    .filter(node -> stillHasReplica(node, replica))
                    .toList();
            List<String> gaps = replicaNodes.stream()
                    .flatMap(node -> findGapAt(node, host, replica, seen).stream())
                    .toList();
            if (gaps.size() == readers.size() || !host.node().monitor().isStorageFull()) {
                gaps.forEach(gap -> history.reportViolation(Checker.DROPPED_EARLY, gap));
            }
            // The replica nodes that this host knows of may have passed their slots on in the meantime.
            requireValues(host, replica, replicaNodes.isEmpty() ? newestReaders(replica) : replicaNodes);
        }
        for (Dot dot : seen.dots()) {
            ReplicaHistory.KeyedEvent keyed = replica.event(dot);
            if (keyed != null && !history.hints().hasHint(host, keyed.event())) {
                keyed.event().markReleased(host.index());
            }
        }
        replica.onErased(host.index(), host.incarnation());
    }

    /**
     * Checks that each live value is readable on another node. It is not enough that the other node has seen the write,
     * because its copy of the value may be corrupt.
     */
    private void requireValues(SimulatedHost host, ReplicaHistory replica, List<NodeId> replicaNodes) {
        if (replicaNodes.stream().anyMatch(node -> !isAlive(node))) {
            return;
        }
        for (Dot dot : replica.seenBy(host.index()).dots()) {
            ReplicaHistory.KeyedEvent keyed = replica.event(dot);
            if (keyed != null
                    && keyed.event().request.acknowledged
                    && keyed.key().unreplaced.get(keyed.event().number)
                    && !history.expirationCheck().mayBeGone(keyed.key(), keyed.event())
                    && hasValue(host, replica, keyed)
                    && replicaNodes.stream()
                            .noneMatch(node -> hasValue(history.hostRegistry().hostOf(node), replica, keyed))
                    && !history.hints().anyHostHasHint(keyed.event())) {
                history.reportViolation(
                        Checker.DROPPED_EARLY,
                        host + " drops replica " + replica.id + " with the last readable copy of " + keyed.event());
                return;
            }
        }
    }

    /**
     * Returns true if the bucket was dropped. The host may not know that yet, while the replica nodes have already
     * erased their replicas.
     */
    private boolean isDropped(ReplicaHistory replica) {
        return history.hostRegistry()
                .newestState()
                .filter(state -> state.bucket(replica.id.bucket()).isEmpty())
                .isPresent();
    }

    private boolean isAlive(NodeId node) {
        SimulatedHost host = history.hostRegistry().hostOf(node);
        return host != null && !host.isDead() && node.equals(host.id());
    }

    private static boolean hasValue(SimulatedHost host, ReplicaHistory replica, ReplicaHistory.KeyedEvent written) {
        try {
            byte[] stored = host.disk().get(Space.RECORDS, StoredLayout.recordKey(replica.id, written.key().key));
            return StoredLayout.record(stored).siblingDots().contains(written.event().dot);
        } catch (MalformedBytesException e) {
            return false;
        }
    }

    private List<NodeId> newestReaders(ReplicaHistory replica) {
        return history.hostRegistry()
                .newestState()
                .flatMap(state ->
                        state.bucket(replica.id.bucket()).map(bucket -> state.slots(bucket, replica.id.partition())))
                .map(slots -> List.copyOf(slots.readers()))
                .orElse(List.of());
    }

    /**
     * Returns true if the node has a complete replica in the newest epoch. A replica node of the host's epoch may since
     * have given up its slot and dropped its replica.
     */
    private boolean stillHasReplica(NodeId node, ReplicaHistory replica) {
        return history.hostRegistry()
                .newestState()
                .flatMap(state ->
                        state.bucket(replica.id.bucket()).map(bucket -> state.slots(bucket, replica.id.partition())))
                .filter(slots -> slots.isReader(node))
                .isPresent();
    }

    /** Describes a dot that the node does not have durably, if there is one. */
    private Optional<String> findGapAt(NodeId node, SimulatedHost from, ReplicaHistory replica, DotSet seen) {
        SimulatedHost replicaHost = history.hostRegistry().hostOf(node);
        if (replicaHost == null || replicaHost == from || replicaHost.isDead() || !node.equals(replicaHost.id())) {
            return Optional.empty();
        }
        for (Dot dot : seen.dots()) {
            ReplicaHistory.KeyedEvent keyed = replica.event(dot);
            if (keyed == null || keyed.event().lost.get(replicaHost.index())) {
                continue;
            }
            boolean hasSeen = replica.seenBy(replicaHost.index()).contains(dot);
            boolean synced = keyed.event().batches[replicaHost.index()]
                    <= replicaHost.disk().synced();
            if (!hasSeen || !synced) {
                return Optional.of(from + " drops replica " + replica.id + " with " + keyed.event() + ", which "
                        + replicaHost + (hasSeen ? " has not synced" : " has not seen"));
            }
        }
        return Optional.empty();
    }
}
