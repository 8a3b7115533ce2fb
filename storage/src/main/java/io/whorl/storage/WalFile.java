package io.whorl.storage;

import io.whorl.core.version.ByteReader;
import io.whorl.storage.DatabaseFile.FamilyEntryTest;
import io.whorl.storage.DatabaseFile.FileVerdict;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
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
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int LENGTH_OFFSET = 4;
    private static final int TYPE_OFFSET = 6;
    private static final int HEADER_BYTES = 7;
    private static final int CHECKSUM_MASK = 0xa282ead8;

    private static final int WHOLE = 1;
    private static final int FIRST = 2;
    private static final int LAST = 4;

    private static final int BATCH_HEADER_BYTES = 12;
    private static final int DELETE = 0x0;
    private static final int PUT = 0x1;
    private static final int FAMILY_DELETE = 0x4;
    private static final int FAMILY_PUT = 0x5;
    private static final int FAMILY_DELETE_RANGE = 0xE;
    private static final int DELETE_RANGE = 0xF;

    private final FamilyEntryTest test;

    /** The fragments of the current batch; null if one of them is lost. */
    private ByteArrayOutputStream batch;

    private boolean isDamaged;

    private WalFile(FamilyEntryTest test) {
        this.test = test;
    }

    /** Tests the puts of all intact batches. */
    static FileVerdict examine(Path file, FamilyEntryTest test) throws IOException {
        WalFile log = new WalFile(test);
        try (InputStream in = Files.newInputStream(file)) {
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                if (!log.testBlock(ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN))) {
                    return FileVerdict.NEEDED;
                }
            }
        }
        return log.isDamaged ? FileVerdict.PARTLY_UNREADABLE : FileVerdict.REDUNDANT;
    }

    private boolean testBlock(ByteBuffer block) throws IOException {
        int offset = 0;
        while (offset + HEADER_BYTES <= block.limit()) {
            int length = Short.toUnsignedInt(block.getShort(offset + LENGTH_OFFSET));
            if (!isIntact(block, offset, length)) {
                // The length may be damaged too, so the next fragment can begin anywhere.
                isDamaged = true;
                batch = null;
                offset++;
            } else if (testFragment(block.get(offset + TYPE_OFFSET), block.array(), offset + HEADER_BYTES, length)) {
                offset += HEADER_BYTES + length;
            } else {
                return false;
            }
        }
        return true;
    }

    private static boolean isIntact(ByteBuffer block, int offset, int length) {
        if (offset + HEADER_BYTES + length > block.limit()) {
            return false;
        }
        CRC32C crc = new CRC32C();
        crc.update(block.array(), offset + TYPE_OFFSET, 1 + length);
        return Integer.rotateRight((int) crc.getValue(), 15) + CHECKSUM_MASK == block.getInt(offset);
    }

    private boolean testFragment(byte type, byte[] block, int start, int length) throws IOException {
        if (Byte.toUnsignedInt(type) == WalCompatibility.PREDECESSOR_RECORD) {
            return true;
        }
        if (type < WHOLE || type > LAST) {
            throw new IOException("the log has a record of the unknown type " + Byte.toUnsignedInt(type));
        }
        if (type == WHOLE || type == FIRST) {
            batch = new ByteArrayOutputStream(length);
        }
        if (batch == null) {
            return true;
        }
        batch.write(block, start, length);
        return (type != WHOLE && type != LAST) || testBatch(new ByteReader(batch.toByteArray()));
    }

    private boolean testBatch(ByteReader in) throws IOException {
        in.skip(BATCH_HEADER_BYTES);
        while (in.remaining() > 0) {
            int tag = in.u8();
            long family = tag == FAMILY_PUT || tag == FAMILY_DELETE || tag == FAMILY_DELETE_RANGE ? in.varint() : 0;
            byte[] key = in.bytes();
            switch (tag) {
                case PUT, FAMILY_PUT -> {
                    if (!test.isRedundant(family, key, in.bytes())) {
                        return false;
                    }
                }
                case DELETE_RANGE, FAMILY_DELETE_RANGE -> in.bytes();
                case DELETE, FAMILY_DELETE -> {}
                default -> throw new IOException("the log has a change of the unknown type " + tag);
            }
        }
        return true;
    }
}
