package io.whorl.storage.files;

import io.whorl.core.version.ByteReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * One file of RocksDB's write-ahead log, read without its database, which the Java binding cannot do. Unlike a recovery, the
 * reader continues after damage. The formats are those of RocksDB's {@code db/log_format.h} and {@code db/write_batch.cc}:
 *
 * <pre>
 * file     = block …                              32 KiB each; a batch that does not fit is split into fragments
 * fragment = masked CRC32C (4) | length (2) | type (1) | bytes                                     little-endian
 * batch    = sequence number (8) | count (4) | (tag | column family, unless it is the default | key | value) …
 * </pre>
 */
final class WalFile {
    static final int BLOCK_BYTES = 32 << 10;
    private static final int LENGTH_OFFSET = 4;
    private static final int TYPE_OFFSET = 6;
    static final int HEADER_BYTES = 7;
    private static final int CHECKSUM_MASK = 0xa282ead8;

    static final int WHOLE = 1;
    static final int FIRST = 2;
    static final int MIDDLE = 3;
    static final int LAST = 4;

    private static final int BATCH_HEADER_BYTES = 12;
    private static final int DELETE = 0x0;
    private static final int PUT = 0x1;
    static final int LOG_DATA = 0x3;
    private static final int FAMILY_DELETE = 0x4;
    static final int FAMILY_PUT = 0x5;
    private static final int FAMILY_DELETE_RANGE = 0xE;
    private static final int DELETE_RANGE = 0xF;

    private final FileExtract extract;

    /** The fragments of the current batch; null between batches, and if one of them is lost. */
    private ByteArrayOutputStream batch;

    /** The highest sequence number that was written, as far as this file shows. */
    private long lastSequence;

    private WalFile(FileExtract extract) {
        this.extract = extract;
    }

    /** Passes the puts of all intact batches to an extract, and the other batches as unreadable bytes. */
    static void read(Path file, FileExtract extract) throws IOException {
        new WalFile(extract).readAll(file);
    }

    /** Returns the highest sequence number of a file's intact batches, or 0 if there are none. */
    static long lastSequenceIn(Path file) throws IOException {
        WalFile log = new WalFile(new FileExtract((space, key, value) -> true, OutputStream.nullOutputStream()));
        log.readAll(file);
        return log.lastSequence;
    }

    private void readAll(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                readBlock(littleEndian(block));
            }
        }
        abandonBatch();
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private void readBlock(ByteBuffer block) throws IOException {
        int offset = 0;
        while (offset + HEADER_BYTES <= block.limit()) {
            int start = offset;
            if (isIntact(block, start)) {
                offset += HEADER_BYTES + lengthAt(block, start);
                readFragment(
                        block.get(start + TYPE_OFFSET),
                        Arrays.copyOfRange(block.array(), start + HEADER_BYTES, offset));
            } else {
                // The length may be damaged too, so the next fragment can begin anywhere.
                while (offset < block.limit() && !isIntact(block, offset)) {
                    offset++;
                }
                abandonBatch();
                extract.addUnreadable(Arrays.copyOfRange(block.array(), start, offset));
            }
        }
    }

    private static int lengthAt(ByteBuffer block, int offset) {
        return Short.toUnsignedInt(block.getShort(offset + LENGTH_OFFSET));
    }

    private static boolean isIntact(ByteBuffer block, int offset) {
        int available = block.limit() - offset - HEADER_BYTES;
        return available >= 0
                && lengthAt(block, offset) <= available
                && block.getInt(offset)
                        == checksum(
                                block.get(offset + TYPE_OFFSET),
                                block.array(),
                                offset + HEADER_BYTES,
                                lengthAt(block, offset));
    }

    static int checksum(int type, byte[] bytes, int start, int length) {
        CRC32C crc = new CRC32C();
        crc.update(type);
        crc.update(bytes, start, length);
        return Integer.rotateRight((int) crc.getValue(), 15) + CHECKSUM_MASK;
    }

    private void readFragment(byte type, byte[] fragment) throws IOException {
        if (Byte.toUnsignedInt(type) == WalCompatibility.PREDECESSOR_RECORD) {
            return;
        }
        if (type < WHOLE || type > LAST) {
            throw new IOException("the log has a record of the unknown type " + Byte.toUnsignedInt(type));
        }
        if (type == WHOLE || type == FIRST) {
            abandonBatch();
            batch = new ByteArrayOutputStream(fragment.length);
        }
        if (batch == null) {
            extract.addUnreadable(fragment);
            return;
        }
        batch.write(fragment);
        if (type == WHOLE || type == LAST) {
            readBatch(batch.toByteArray());
            batch = null;
        }
    }

    private void abandonBatch() throws IOException {
        if (batch != null) {
            extract.addUnreadable(batch.toByteArray());
            batch = null;
        }
    }

    private void readBatch(byte[] bytes) throws IOException {
        ByteReader in = new ByteReader(bytes);
        in.skip(BATCH_HEADER_BYTES);
        ByteBuffer header = littleEndian(bytes);
        lastSequence = Math.max(lastSequence, header.getLong() + header.getInt() - 1);
        while (in.remaining() > 0) {
            int tag = in.u8();
            long family = tag == FAMILY_PUT || tag == FAMILY_DELETE || tag == FAMILY_DELETE_RANGE ? in.varint() : 0;
            switch (tag) {
                case PUT, FAMILY_PUT -> extract.addEntry(family, in.bytes(), in.bytes());
                case LOG_DATA -> extract.addUnreadable(in.bytes()); // Only an extract has this tag.
                case DELETE, FAMILY_DELETE -> in.bytes();
                case DELETE_RANGE, FAMILY_DELETE_RANGE -> {
                    in.bytes();
                    in.bytes();
                }
                default -> throw new IOException("the log has a change of the unknown type " + tag);
            }
        }
    }
}
