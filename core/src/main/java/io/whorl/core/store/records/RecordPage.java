package io.whorl.core.store.records;

import io.whorl.core.version.Record;
import java.util.List;

/**
 * The records of a key range of a replica, in key order.
 *
 * @param entries the records as stored
 * @param upTo the last key of the range, or null if the range reaches the end
 */
public record RecordPage(List<StoredRecord> entries, byte[] upTo) {

    /** A key and its stripped record. */
    public record StoredRecord(byte[] key, Record record) {}
}
