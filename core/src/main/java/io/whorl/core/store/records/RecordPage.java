package io.whorl.core.store.records;

import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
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

    /** Returns the first records whose values fit in the limit. If there is none, the page ends at the empty key. */
    public RecordPage cutTo(int maxValueBytes) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            for (Sibling sibling : entries.get(i).record().siblings()) {
                bytes += sibling.value().length;
            }
            if (bytes > maxValueBytes) {
                return new RecordPage(
                        entries.subList(0, i),
                        i == 0 ? new byte[0] : entries.get(i - 1).key());
            }
        }
        return this;
    }
}
