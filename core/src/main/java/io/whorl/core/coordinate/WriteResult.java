package io.whorl.core.coordinate;

import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.Optional;

/**
 * The result of a write that did not fail. Either the write was acknowledged, or it was an update that was not applied
 * because the key had changed since the caller read it.
 *
 * @param history what the write had seen, plus its own dot. It does not cover concurrent siblings, which the caller has
 *     not read
 * @param timestamp the write's hybrid timestamp
 * @param conflict the coordinator's current record, filled, if the update was not applied; empty if the write was
 *     applied
 * @param total the counter's value after an add that {@linkplain io.whorl.core.message.value.Mutation.AddMutation#returnsTotal returns
 *     it}; 0 for every other write
 */
public record WriteResult(DotSet history, long timestamp, Optional<Record> conflict, long total) {

    /** Creates the result of an acknowledged write. */
    public WriteResult(DotSet history, long timestamp) {
        this(history, timestamp, 0);
    }

    /** Creates the result of an acknowledged write with a total. */
    public WriteResult(DotSet history, long timestamp, long total) {
        this(history, timestamp, Optional.empty(), total);
    }

    /**
     * Returns the result of an update that was not applied, with the current record from which the caller can retry.
     */
    public static WriteResult notApplied(Record current) {
        return new WriteResult(DotSet.empty(), 0, Optional.of(current), 0);
    }
}
