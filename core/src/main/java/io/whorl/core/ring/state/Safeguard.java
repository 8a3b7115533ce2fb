package io.whorl.core.ring.state;

/**
 * What the other members must have if a change gives up a member. The voter checks this in the state to which it applies the
 * change, because that may be newer than the state that the requester has checked.
 */
public enum Safeguard {
    /** Nothing: an operator has decided, the member's data has ended with its process, or the change gives up no member. */
    NONE,
    /** A replica of every key, and a majority of every register. */
    KEYS,
    /** In addition to {@link #KEYS}, every acknowledged write. */
    WRITES
}
