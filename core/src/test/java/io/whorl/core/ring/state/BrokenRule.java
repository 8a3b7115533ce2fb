package io.whorl.core.ring.state;

/** A rule for moving slots that {@link MovesModel} can break on purpose. Each broken rule lets a read miss a write. */
enum BrokenRule {
    /** No rule is broken. */
    NONE,
    /** A replica serves requests that were made before the last change of the slots. */
    STALE_EPOCH_ACCEPTED,
    /** A moving slot acknowledges a write as soon as its old owner has. */
    MOVING_SLOT_ACKNOWLEDGED_BY_ONE,
    /** The new owner copies the replica before the old owner knows of the move. */
    COPIED_BEFORE_START,
    /** An excluded slot is rebuilt from only one other slot. */
    TOO_FEW_SOURCES,
    /** A move finishes while the old owner may still serve reads. */
    FINISHED_WITHOUT_STOP,
    /** An acknowledgement counts although the slots have changed since it was sent. */
    OLD_ACKNOWLEDGEMENT_COUNTS,
    /** A slot is added although no replica rejects reads from earlier epochs. */
    ADDED_WITHOUT_WITNESS,
    /** A write is acknowledged without the slot that is being added or removed. */
    REQUIRED_SLOT_IGNORED,
    /** An added slot copies the replica from only one other slot, regardless of R. */
    ADDED_FROM_ONE_SOURCE,
    /** A slot is removed before the other slots have its data. */
    REMOVED_WITHOUT_RECEIVERS,
    /** A slot stops serving reads as soon as its removal starts. */
    REMOVED_SLOT_NOT_READ
}
