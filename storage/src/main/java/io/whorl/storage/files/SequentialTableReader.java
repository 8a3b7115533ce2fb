package io.whorl.storage.files;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Reads a table file whose index or footer is lost, which RocksDB cannot do. The data blocks come first, and each shows where it
 * ends. The formats are those of RocksDB's {@code block_builder.cc} and of an LZ4 block:
 *
 * <pre>
 * file  = (block or compressed block | compression type (1) | checksum (4)) … | filter, index, properties, footer
 * block = entry … | offset of every 16th entry (4) … | number of offsets (4)                        little-endian
 * entry = varints: bytes shared with the previous key, other bytes of the key, length of the value | key | value
 * key   = storage key | type (1) | sequence number (7)
 * </pre>
 *
 * <p>The checksum of a block depends on the footer, so only the checksums of the values can be verified. Everything from the first
 * malformed block on counts as unreadable.
 */
final class SequentialTableReader {
    private static final int RESTART_INTERVAL = 16;
    private static final int KEY_SUFFIX_BYTES = 8;
    private static final int PUT = 1;
    private static final int NO_COMPRESSION = 0;

    /** Lengths are below 256 MiB. */
    private static final int MAX_VARINT_BITS = 28;

    private final InputStream in;
    private long position;

    private SequentialTableReader(InputStream in) {
        this.in = in;
    }

    static void read(Path file, FileExtract extract) throws IOException {
        long readBytes = 0;
        try (InputStream in = new BufferedInputStream(new FileInputStream(file.toFile()))) {
            SequentialTableReader reader = new SequentialTableReader(in);
            while (true) {
                for (Map.Entry<byte[], byte[]> entry : reader.readBlock()) {
                    byte[] key = entry.getKey();
                    if (key[key.length - KEY_SUFFIX_BYTES] == PUT) {
                        extract.addEntryOfAnyFamily(
                                Arrays.copyOf(key, key.length - KEY_SUFFIX_BYTES), entry.getValue());
                    }
                }
                readBytes = reader.position;
            }
        } catch (StreamCorruptedException e) {
            extract.addUnreadable(file, readBytes, Files.size(file));
        }
    }

    private List<Map.Entry<byte[], byte[]>> readBlock() throws IOException {
        // The first key shares no bytes, whereas a compressed block begins with its length.
        in.mark(1);
        boolean isCompressed = in.read() != 0;
        in.reset();
        List<Map.Entry<byte[], byte[]>> entries;
        if (isCompressed) {
            entries = new SequentialTableReader(new ByteArrayInputStream(decompress())).readEntries();
        } else {
            entries = readEntries();
            int offsets = (entries.size() + RESTART_INTERVAL - 1) / RESTART_INTERVAL;
            require(offsets > 0);
            readBytes((offsets - 1) * Integer.BYTES);
            require(readShort() == offsets && readShort() == 0);
        }
        require(readBytes(TableFile.TRAILER_BYTES)[0] == (isCompressed ? EmptyBlock.COMPRESSION_TYPE : NO_COMPRESSION));
        return entries;
    }

    /** Also reads the first offset. That is 0, so it looks like an entry without a key. */
    private List<Map.Entry<byte[], byte[]>> readEntries() throws IOException {
        List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
        byte[] key = {};
        while (true) {
            int shared = readVarint();
            int unshared = readVarint();
            if (shared + unshared == 0) {
                require(readShort() == 0);
                return entries;
            }
            require(shared <= key.length && shared + unshared >= KEY_SUFFIX_BYTES);
            int valueBytes = readVarint();
            byte[] rest = readBytes(unshared);
            key = Arrays.copyOf(key, shared + unshared);
            System.arraycopy(rest, 0, key, shared, unshared);
            entries.add(Map.entry(key, readBytes(valueBytes)));
        }
    }

    /** Each token counts literals, and then bytes that repeat earlier ones. The array grows, because the length may be garbage. */
    private byte[] decompress() throws IOException {
        int length = readVarint();
        byte[] block = {};
        int size = 0;
        while (true) {
            int token = readByte();
            byte[] literals = readBytes(readCount(token >> 4, length - size));
            block = grow(block, size + literals.length, length);
            System.arraycopy(literals, 0, block, size, literals.length);
            size += literals.length;
            if (size == length) {
                return block;
            }
            int distance = readShort();
            require(distance > 0 && distance <= size);
            int minEnd = size + EmptyBlock.MIN_MATCH_BYTES;
            int end = minEnd + readCount(token & 0xf, length - minEnd);
            block = grow(block, end, length);
            for (; size < end; size++) {
                block[size] = block[size - distance];
            }
        }
    }

    private static byte[] grow(byte[] block, int minBytes, int maxBytes) {
        return minBytes <= block.length ? block : Arrays.copyOf(block, Math.min(2 * minBytes, maxBytes));
    }

    private int readCount(int countInToken, int max) throws IOException {
        int count = countInToken;
        for (boolean continues = count == EmptyBlock.EXTENDED_COUNT; continues && count <= max; ) {
            int more = readByte();
            count += more;
            continues = more == 0xff;
        }
        require(count <= max);
        return count;
    }

    /** Accepts padding, which an {@link EmptyBlock} has. */
    private int readVarint() throws IOException {
        int value = 0;
        for (int shift = 0; shift < MAX_VARINT_BITS; shift += 7) {
            int next = readByte();
            value |= (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        require(readByte() == 0);
        return value;
    }

    private int readShort() throws IOException {
        return readByte() | readByte() << Byte.SIZE;
    }

    private int readByte() throws IOException {
        int next = in.read();
        require(next >= 0);
        position++;
        return next;
    }

    private byte[] readBytes(int count) throws IOException {
        require(count <= Short.MAX_VALUE || count <= in.available());
        byte[] bytes = new byte[count];
        require(in.readNBytes(bytes, 0, count) == count);
        position += count;
        return bytes;
    }

    private static void require(boolean isWellFormed) throws StreamCorruptedException {
        if (!isWellFormed) {
            throw new StreamCorruptedException("not a data block");
        }
    }
}
