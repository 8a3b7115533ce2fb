package io.whorl.core.store.layout;

/** The health of a replica, from best to worst. */
public enum ReplicaHealth {
    /** The replica has every write that it acknowledged, and serves all requests. */
    HEALTHY,
    /**
     * The replica may lack acknowledged writes, after a power loss or a rebuild without another zone. It serves no strict
     * read until it has caught up with enough peers.
     */
    BEHIND,
    /**
     * The readable data is salvaged, and the replica is being rebuilt from its peers. It takes part in anti-entropy,
     * but serves no request.
     */
    SALVAGED,
    /** The replica found unreadable data and is being salvaged. It serves neither requests nor anti-entropy. */
    UNREADABLE;

    /** Returns true if the replica serves no request, because a key that it lacks may be one that it has lost. */
    public boolean isQuarantined() {
        return this == UNREADABLE || this == SALVAGED;
    }
}
