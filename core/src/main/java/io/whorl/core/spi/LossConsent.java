package io.whorl.core.spi;

import io.whorl.core.ring.ReplicaId;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides whether a replica may give up the entries that damage to an engine's files has made unreadable. They may be the
 * only copy, and an intact file would bring them back. So nothing is removed until a peer can restore the replica, or an
 * operator has accepted its loss. Thread-safe.
 */
public interface LossConsent {

    /** For an engine without files. */
    LossConsent NOT_NEEDED = new LossConsent() {};

    /** Returns true while the engine has damage that depends on {@link #setRestorable}. */
    default boolean isWanted() {
        return false;
    }

    /** Sets which replicas the peers can restore at the moment. These may lose their unreadable entries. */
    default void setRestorable(Predicate<ReplicaId> replicas) {}

    /** Sets whether an operator has accepted the loss of a replica's unreadable entries. */
    default void setAccepted(ReplicaId replica, boolean isAccepted) {}

    /** Sets whether the cluster can be expected to replace this node. The engine then begins no repair that takes long. */
    default void setReplaceable(boolean isReplaceable) {}

    /** Returns true if a salvage of the replica could not get past the damage yet. */
    default boolean delaysSalvage(ReplicaId replica) {
        return false;
    }

    /**
     * Returns, in order, the replicas that have to be quarantined, because the engine has removed damaged entries of them or
     * awaits the consent for that. After a removal, all reads of a replica's records and dots fail until it has
     * stored its quarantine. The call is cheap.
     */
    default List<ReplicaId> replicasWithLostEntries() {
        return List.of();
    }
}
