package io.whorl.core.feature.register;

import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.ring.KeyHash;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The digest of a record is the same record with a hash in place of its value. A {@code RegisterRepair} exchanges digests, so
 * that a value is sent only to a node that lacks it. A digest is never stored.
 */
public final class RecordDigests {
    private RecordDigests() {}

    /** @param record must have a value */
    public static RegisterRecord of(RegisterRecord record) {
        byte[] hash = ByteBuffer.allocate(Long.BYTES)
                .putLong(KeyHash.of(record.value()))
                .array();
        return new RegisterRecord(record.term(), record.version(), record.operation(), hash, record.attributes());
    }

    /** Returns true if the record, which may be null, differs from the digest's original in its term at most. */
    public static boolean matches(RegisterRecord digest, RegisterRecord record) {
        return digest.isSameChange(record)
                && !record.isRemoved()
                && digest.attributes().equals(record.attributes())
                && Arrays.equals(digest.value(), of(record).value());
    }

    /** Returns true if a node that has the digest's original has no use for the value of the record. */
    public static boolean covers(RegisterRecord digest, RegisterRecord record) {
        return record != null && !record.isRemoved() && (digest.isNewerThan(record) || matches(digest, record));
    }
}
