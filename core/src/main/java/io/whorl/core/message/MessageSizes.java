package io.whorl.core.message;

import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.List;

/** Estimates of the memory that the parts of a message occupy, in bytes. */
final class MessageSizes {
    /** A message, excluding its variable-length parts. */
    static final long MESSAGE = 256;

    /** An entry in a list, excluding its key and values. */
    static final long ENTRY = 128;

    private static final long SIBLING = 64;

    private MessageSizes() {}

    static long of(Record record) {
        return SIBLING * record.siblings().size() + Sibling.valueBytes(record.siblings());
    }

    static long of(List<ReplicaMessage.KeyedRecord> entries) {
        long bytes = 0;
        for (ReplicaMessage.KeyedRecord entry : entries) {
            bytes += ENTRY + entry.key().length + of(entry.record());
        }
        return bytes;
    }
}
