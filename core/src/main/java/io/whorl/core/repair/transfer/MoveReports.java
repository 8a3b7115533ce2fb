package io.whorl.core.repair.transfer;

import io.whorl.core.ring.state.ClusterChange;

/** Receives the progress of moves from the lanes, for the cluster to agree on. May be called on any thread. */
public interface MoveReports {

    /**
     * Reports that the data of a move has been copied, and returns true if the move may take its last steps. Repeated
     * until then.
     */
    boolean copied(ClusterChange.MoveId move);

    /** Reports that all work for a move is complete and durable. Repeated until the move has ended. */
    void finished(ClusterChange.MoveId move);

    /**
     * Reports that this node has durably dropped its former replicas of the partition. Repeated until the cluster state
     * reflects it.
     *
     * @param slotsEpoch the epoch of the partition's last slot change, according to which they are former replicas
     */
    void dropped(int partition, long slotsEpoch);

    /** Proposes a change to a move. */
    void propose(ClusterChange change);
}
