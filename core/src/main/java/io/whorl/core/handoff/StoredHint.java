package io.whorl.core.handoff;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSetCodec;
import io.whorl.core.version.Record;
import io.whorl.core.version.RecordCodec;
import io.whorl.core.version.RetiredIncarnations;

/**
 * A hint as it is stored.
 *
 * @param version distinguishes the successive hints of one key and target; unique within an incarnation
 * @param announced the dots whose effect the record carries
 * @param record the record with its full context, which needs no filling
 */
public record StoredHint(long version, DotSet announced, Record record) {
    private static final byte FORMAT = 1;

    byte[] seal() {
        ByteWriter out = new ByteWriter();
        out.varint(version);
        DotSetCodec.write(out, announced);
        RecordCodec.write(out, record);
        return ChecksumEnvelope.seal(FORMAT, out.toByteArray());
    }

    /**
     * Returns this hint with its dot sets resolved against the retired actors, or unchanged if the table does not know
     * their retirement yet.
     */
    StoredHint resolved(RetiredIncarnations retired) {
        return Math.max(record.context().retiredThrough(), announced.retiredThrough()) > retired.latestNumber()
                ? this
                : new StoredHint(version, announced.resolved(retired), record.resolved(retired));
    }

    /**
     * Decodes the output of {@link #seal}.
     *
     * @throws io.whorl.core.version.MalformedBytesException if the bytes are malformed
     */
    static StoredHint open(byte[] stored) {
        ByteReader in = new ByteReader(ChecksumEnvelope.open(FORMAT, stored));
        StoredHint hint = new StoredHint(in.varint(), DotSetCodec.read(in), RecordCodec.read(in));
        in.expectEnd();
        return hint;
    }
}
