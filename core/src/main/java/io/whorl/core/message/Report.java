package io.whorl.core.message;

/**
 * Which record of the key a replica returns when it acknowledges a {@link ReplicaMessage.Replicate}. The ordinals are sent
 * on the wire. See docs/replication.md, "Touch".
 */
public enum Report {
    /** No record. */
    NONE,
    /** For a touch: the record as it was when the replica first learned of the touch, with its values if they are at hand, unless that had a version of the touched value. */
    PREVIOUS_RECORD,
    /** For a removal: the record as it is now, without values, if it has a value that a touch may have made. */
    CURRENT_RECORD;

    private static final Report[] ALL = values();

    /** Returns the constant with this ordinal, or {@link #NONE} for one that this version does not know. */
    public static Report of(long ordinal) {
        return ordinal > 0 && ordinal < ALL.length ? ALL[(int) ordinal] : NONE;
    }
}
