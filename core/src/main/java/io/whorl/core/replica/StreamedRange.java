package io.whorl.core.replica;

import io.whorl.core.message.ReplicaMessage.KeyedRecord;
import io.whorl.core.version.DotSet;
import java.util.List;

/**
 * The part of a stream that is merged in one step: everything that the source had in a range of keys at one instant.
 *
 * @param after the key after which the range begins, or null if it begins with the first key
 * @param upTo the last key of the range, or null if it has no upper bound
 * @param entries the source's stripped records, in key order
 * @param localKeys the keys in the range for which this replica has records, in order; empty if the range is partial
 * @param seen the source's seen-set at that instant
 * @param replicated the dots of {@code seen} that the source does not owe to any replica
 * @param partial whether the entries omit the keys of which this replica has missed no write, and include deleted ones
 */
public record StreamedRange(
        byte[] after,
        byte[] upTo,
        List<KeyedRecord> entries,
        List<byte[]> localKeys,
        DotSet seen,
        DotSet replicated,
        boolean partial) {}
