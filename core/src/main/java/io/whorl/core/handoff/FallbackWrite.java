package io.whorl.core.handoff;

import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;

/** The outcome of a write that a fallback node coordinated. */
public sealed interface FallbackWrite {

    /**
     * The write is stored as a hint for every target.
     *
     * @param dot the write's dot
     * @param record the resulting record, with its full context
     * @param announced the dots whose effect the record carries, including the write's
     * @param history the dots that the write had seen, plus its own
     */
    record FallbackWriteStored(Dot dot, Record record, DotSet announced, DotSet history) implements FallbackWrite {}

    /** The write was rejected, and nothing was changed. */
    record FallbackWriteRejected(RejectionReason reason, String detail) implements FallbackWrite {}
}
