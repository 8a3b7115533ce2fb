package io.whorl.core.message.value;

/** The reason why a node rejects a request. A rejected request has changed nothing. */
public enum RejectionReason {
    /** The node is not a replica node of this partition and bucket. */
    NOT_A_HOLDER,
    /** The node does not know the bucket, although its epoch is at least as new as the requester's. */
    UNKNOWN_BUCKET,
    /** The node knows the bucket with different options. */
    BUCKET_MISMATCH,
    /** The replica is quarantined because it has unreadable data, and serves no requests. */
    IN_DOUBT,
    /** A queue is full. */
    OVERLOADED,
    /** The disk is too full to accept writes. */
    STORAGE_FULL,
    /** The record with all its siblings would be too large. */
    TOO_LARGE,
    /** The forwarded write is so old that the node cannot determine whether it has already executed it. */
    TOO_LATE,
    /** The node is shutting down. */
    CLOSING,
    /** The node has reached its limit on the size of stored hints, for that target or in total. */
    HINTS_FULL,
    /**
     * The replica may have lost acknowledged writes, and has not yet caught up with enough peers to serve strict reads.
     */
    NOT_CAUGHT_UP,
    /**
     * The partition's slots have changed in an epoch that the requester does not know yet. The requester is sent the
     * new state, and retries.
     */
    STALE_EPOCH,
    /**
     * The node has stopped serving reads for the slot, because its move is about to complete. The requester retries;
     * the epoch that completes the move follows shortly.
     */
    MOVING,
    /**
     * The request contains dots of frozen or retired actors, and the sender may have lost those dots since. The sender
     * must report on the freeze first.
     */
    FROZEN,
    /** The replica has not built the requested index yet, or knows that it was dropped. */
    INDEX_NOT_BUILT
}
