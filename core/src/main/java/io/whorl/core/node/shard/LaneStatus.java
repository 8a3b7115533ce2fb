package io.whorl.core.node.shard;

import io.whorl.core.feature.register.replica.RegisterHealth;
import io.whorl.core.repair.RepairStatus;
import io.whorl.core.repair.transfer.DrivenMoveStatus;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A snapshot of the health of one lane's replicas.
 *
 * @param lane the index of the lane, from 0
 * @param replicas the number of its replicas
 * @param catchingUp how many of them reject strict reads until they have caught up
 * @param quarantined the reason for each quarantined replica
 * @param refilled the quarantined replicas that have received all their lost writes again
 * @param repair how far each replica differs from each of its peers
 * @param moves the slot moves that this lane drives
 * @param nanosSinceContact for each peer, the nanoseconds since anti-entropy last received a message from it
 * @param registers the replicas of registers that need an operator
 * @param sweepObstacle why expired values stay although space is short
 */
public record LaneStatus(
        int lane,
        int replicas,
        int catchingUp,
        SortedMap<ReplicaId, String> quarantined,
        List<ReplicaId> refilled,
        List<RepairStatus> repair,
        List<DrivenMoveStatus> moves,
        SortedMap<NodeId, Long> nanosSinceContact,
        RegisterHealth registers,
        Optional<String> sweepObstacle) {

    public LaneStatus {
        quarantined = Collections.unmodifiableSortedMap(new TreeMap<>(quarantined));
        refilled = List.copyOf(refilled);
        repair = List.copyOf(repair);
        moves = List.copyOf(moves);
        nanosSinceContact = Collections.unmodifiableSortedMap(new TreeMap<>(nanosSinceContact));
    }

    /**
     * Returns the number of replicas that are not healthy yet, or that lack data which a peer already had when this
     * node connected to it. A replica also counts until its peers have reported, because nothing seems to be missing
     * before that.
     */
    public int unreadyReplicas() {
        TreeSet<ReplicaId> lacking = lagging(status -> true);
        lacking.addAll(quarantined.keySet());
        return lacking.size() + catchingUp;
    }

    /** Returns the replicas that may lack data which one of the selected peers had when this node connected to it. */
    public TreeSet<ReplicaId> lagging(Predicate<RepairStatus> selected) {
        TreeSet<ReplicaId> lacking = new TreeSet<>();
        for (RepairStatus status : repair) {
            boolean unknown = status.ahead() > 0 && !status.peerReported();
            if ((status.streaming() || unknown || status.behind() > 0 && !status.caughtUp()) && selected.test(status)) {
                lacking.add(status.replica());
            }
        }
        return lacking;
    }

    /** Returns the replicas that may lack writes because of unreadable data, including those of registers. */
    public TreeSet<ReplicaId> damagedReplicas() {
        TreeSet<ReplicaId> damaged = new TreeSet<>(quarantined.keySet());
        refilled.forEach(damaged::remove);
        damaged.addAll(registers.unreadable().keySet());
        return damaged;
    }
}
