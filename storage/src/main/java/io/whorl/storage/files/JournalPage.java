package io.whorl.storage.files;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.core.version.ChecksumEnvelope;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;

/**
 * The changes that one batch made to the dot log, stored as one value in the {@code DotJournal}. The bytes are wrapped
 * by {@link ChecksumEnvelope}, with format number 1.
 *
 * <pre>
 * page   = change …
 * change = u8 1 | key (33 bytes) | varint length | value        a put
 *        | u8 2 | varint length | from | varint length | to     a delete of the key range [from, to)
 * </pre>
 *
 * @param position the page's position in the journal, which is also its key
 */
public record JournalPage(long position, byte[] bytes) {

    /** The length of a dot log key, which consists of a replica id, an actor and a counter. */
    public static final int KEY_BYTES = 33;

    private static final byte FORMAT = 1;
    private static final int PUT = 1;
    private static final int DELETE = 2;

    /** Returns true if the change adds an entry to a dot log. */
    public static boolean isEntry(BatchOperation change) {
        return change instanceof WriteBatch.PutEntry put && put.space() == Space.DOTS && put.keyLength() == KEY_BYTES;
    }

    /** Returns true if the page of a batch includes this change: a new entry of a dot log, or a delete in that space. */
    public static boolean includes(BatchOperation change) {
        return change instanceof WriteBatch.PutEntry ? isEntry(change) : change.space() == Space.DOTS;
    }

    /** Encodes the changes that a page {@linkplain #includes includes}, and skips the others. */
    public static byte[] encode(List<BatchOperation> changes) {
        int size = 0;
        for (int i = 0; i < changes.size(); i++) {
            size += includes(changes.get(i)) ? size(changes.get(i)) : 0;
        }
        ByteWriter out = ChecksumEnvelope.begin(FORMAT, size);
        for (int i = 0; i < changes.size(); i++) {
            BatchOperation change = changes.get(i);
            if (!includes(change)) {
                continue;
            }
            if (change instanceof WriteBatch.PutEntry put) {
                int keyStart = out.u8(PUT).size();
                put.copyKey(out.skip(KEY_BYTES).array(), keyStart);
                int valueStart = out.varint(put.valueLength()).size();
                put.copyValue(out.skip(put.valueLength()).array(), valueStart, put.valueLength());
            } else if (change instanceof WriteBatch.DeleteEntry delete) {
                out.u8(DELETE).bytes(delete.key()).bytes(Arrays.copyOf(delete.key(), delete.key().length + 1));
            } else if (change instanceof WriteBatch.DeleteRange range) {
                out.u8(DELETE).bytes(range.from()).bytes(range.to());
            }
        }
        return ChecksumEnvelope.finish(out);
    }

    private static int size(BatchOperation change) {
        if (change instanceof WriteBatch.PutEntry put) {
            return 1 + KEY_BYTES + sizeWithLength(put.valueLength());
        }
        if (change instanceof WriteBatch.DeleteEntry delete) {
            return 1 + sizeWithLength(delete.key().length) + sizeWithLength(delete.key().length + 1);
        }
        WriteBatch.DeleteRange range = (WriteBatch.DeleteRange) change;
        return 1 + sizeWithLength(range.from().length) + sizeWithLength(range.to().length);
    }

    private static int sizeWithLength(int length) {
        return ByteWriter.varintSize(length) + length;
    }

    /**
     * Reports the page's changes in order.
     *
     * @param put receives the page, and the offset of an entry's key
     * @param remove receives the bounds of a range of keys
     * @throws io.whorl.core.version.MalformedBytesException if the page is corrupt
     */
    public void replay(ObjIntConsumer<JournalPage> put, BiConsumer<byte[], byte[]> remove) {
        for (ByteReader in = ChecksumEnvelope.reader(FORMAT, bytes); in.remaining() > 0; ) {
            if (in.u8() == PUT) {
                int offset = 1 + in.offset();
                in.skip(KEY_BYTES);
                in.skip(in.count(1, "bytes"));
                put.accept(this, offset);
            } else {
                remove.accept(in.bytes(), in.bytes());
            }
        }
    }

    /** Compares the key at the given offset of this page with a range of another array. */
    public int compare(int offset, byte[] other, int from, int to) {
        return Arrays.compareUnsigned(bytes, offset, offset + KEY_BYTES, other, from, to);
    }

    public byte[] key(int offset) {
        return Arrays.copyOfRange(bytes, offset, offset + KEY_BYTES);
    }

    public byte[] value(int offset) {
        return new ByteReader(bytes, offset + KEY_BYTES, bytes.length).bytes();
    }
}
