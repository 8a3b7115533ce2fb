package io.whorl.core.message;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.List;

/**
 * The messages with which the surviving members recover a cluster that has permanently lost a majority of its voters.
 */
public sealed interface RecoveryMessage extends ClusterMessage {

    /**
     * Asks another survivor to help start a new lineage of epochs, which succeeds the given lineage and contains only
     * the given members.
     */
    record ProposeRecovery(long request, long lineage, List<NodeId> survivors) implements RecoveryMessage {
        /** Copies the list. */
        public ProposeRecovery {
            survivors = List.copyOf(survivors);
        }
    }

    /** The response to {@link ProposeRecovery} when the survivor agrees, with the newest state that it knows. */
    record RecoveryAgreed(long request, ClusterState state) implements RecoveryMessage {}

    /** The response to {@link ProposeRecovery} when the survivor does not agree. */
    record RecoveryRejected(long request, String reason) implements RecoveryMessage {}

    /**
     * The newest state that the sender knows, from a lineage that has replaced the lineage {@code previous}. A node of
     * the previous lineage either switches to the new one or stops being a member.
     */
    record Recovered(long previous, ClusterState state) implements RecoveryMessage {}
}
