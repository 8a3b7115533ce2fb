package io.whorl.storage.files;

import io.whorl.core.version.ByteReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrects a single flipped bit in a table file, by trying every bit of the damaged block against its checksum. This
 * saves the blocks that a {@code TableRepair} cannot remove: a file's index, filter and footer, and the entries that no
 * peer can restore, such as votes and promises.
 *
 * <p>Greater damage passes for a flipped bit with a probability of 1 in 130,000 for a block of 4 KiB. It then still has
 * to pass the decompression and the checksums of the values. Blocks that can be removed do not take even that risk.
 */
public final class FlippedBit {
    private static final Logger LOG = LoggerFactory.getLogger(FlippedBit.class);

    /** The search takes quadratic time: some seconds at this size. */
    private static final int MAX_BLOCK_BYTES = 32 << 10;

    /** A block is followed by its compression type and its checksum. */
    private static final int TRAILER_BYTES = 1 + Integer.BYTES;

    // The footer of table format 6.
    private static final int FOOTER_BYTES = 53;
    private static final int FOOTER_CHECKSUM_OFFSET = 5;
    private static final int FOOTER_SALT_OFFSET = 9;
    private static final int FOOTER_METAINDEX_SIZE_OFFSET = 13;

    private static final String PROPERTIES_KEY = "rocksdb.properties";

    private static final int LAST_BYTE_FACTOR = 0x6b9083d9;

    private FlippedBit() {}

    private record BlockHandle(long offset, int size) {}

    /** RocksDB parses a file's properties before it verifies them, so its error may name neither the block nor the file. */
    public static boolean hasDamagedProperties(Path table) {
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "r")) {
            long footerOffset = file.length() - FOOTER_BYTES;
            ByteBuffer footer = read(file, footerOffset, FOOTER_BYTES);
            Optional<BlockHandle> properties =
                    isIntactFooter(footer, footerOffset) ? properties(file, footer) : Optional.empty();
            return properties.isPresent() && !isIntact(read(file, properties.get()), properties.get(), footer);
        } catch (IOException e) {
            return false;
        }
    }

    /** Looks the properties up in the metaindex, which precedes the footer and is not compressed. */
    private static Optional<BlockHandle> properties(RandomAccessFile file, ByteBuffer footer) throws IOException {
        int size = footer.getInt(FOOTER_METAINDEX_SIZE_OFFSET);
        BlockHandle handle = new BlockHandle(file.length() - FOOTER_BYTES - TRAILER_BYTES - size, size);
        ByteBuffer metaindex = read(file, handle);
        int key = new String(metaindex.array(), StandardCharsets.ISO_8859_1).indexOf(PROPERTIES_KEY);
        if (key < 0 || !isIntact(metaindex, handle, footer)) {
            return Optional.empty();
        }
        ByteReader value = new ByteReader(metaindex.array(), key + PROPERTIES_KEY.length(), size);
        return Optional.of(new BlockHandle(value.varint(), (int) value.varint()));
    }

    /**
     * Corrects the footer, or else the block that the error names, or else the properties. Writes one byte, so the file
     * may be in use.
     *
     * @return false if the damage is of another kind; the file is then unchanged
     */
    public static boolean correct(Path table, RocksDBException damage) {
        if (table.toFile().length() < FOOTER_BYTES) {
            return false;
        }
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            long footerOffset = file.length() - FOOTER_BYTES;
            ByteBuffer footer = read(file, footerOffset, FOOTER_BYTES);
            boolean corrected = isIntactFooter(footer, footerOffset)
                    ? correctBlock(file, footer, damage)
                    : search(file, footerOffset, footer.array(), () -> isIntactFooter(footer, footerOffset));
            if (corrected) {
                LOG.warn("Corrected a flipped bit in {}. Check the disk and the memory", table);
            }
            return corrected;
        } catch (IOException e) {
            LOG.warn("Could not search {} for a flipped bit: {}", table, e.toString());
            return false;
        }
    }

    private static boolean correctBlock(RandomAccessFile file, ByteBuffer footer, RocksDBException damage)
            throws IOException {
        Matcher mismatch = TableFile.MISMATCH.matcher(String.valueOf(damage.getMessage()));
        BlockHandle handle = mismatch.find()
                ? new BlockHandle(Long.parseLong(mismatch.group(3)), Integer.parseInt(mismatch.group(4)))
                : properties(file, footer).orElse(null);
        if (handle == null || handle.size() < Xxh3.MIN_BYTES || handle.size() > MAX_BLOCK_BYTES) {
            return false;
        }
        ByteBuffer block = read(file, handle);
        return !isIntact(block, handle, footer)
                && search(file, handle.offset(), block.array(), () -> isIntact(block, handle, footer));
    }

    private static boolean isIntact(ByteBuffer block, BlockHandle handle, ByteBuffer footer) {
        return block.getInt(handle.size() + 1)
                == checksum(block.array(), handle.size() + 1) + salt(footer, handle.offset());
    }

    private static boolean search(RandomAccessFile file, long offset, byte[] bytes, BooleanSupplier isIntact)
            throws IOException {
        for (int i = 0; i < bytes.length; i++) {
            byte stored = bytes[i];
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                bytes[i] = (byte) (stored ^ 1 << bit);
                if (isIntact.getAsBoolean()) {
                    file.seek(offset + i);
                    file.write(bytes[i]);
                    file.getFD().sync();
                    return true;
                }
            }
            bytes[i] = stored;
        }
        return false;
    }

    private static boolean isIntactFooter(ByteBuffer footer, long offset) {
        byte[] covered = ByteBuffer.wrap(footer.array().clone())
                .putInt(FOOTER_CHECKSUM_OFFSET, 0)
                .array();
        return footer.getInt(FOOTER_CHECKSUM_OFFSET) == checksum(covered, FOOTER_BYTES) + salt(footer, offset);
    }

    private static int checksum(byte[] bytes, int length) {
        return (int) Xxh3.hash(bytes, length - 1) ^ Byte.toUnsignedInt(bytes[length - 1]) * LAST_BYTE_FACTOR;
    }

    /** Returns the term that ties a checksum to its file and position. */
    private static int salt(ByteBuffer footer, long offset) {
        return footer.getInt(FOOTER_SALT_OFFSET) ^ ((int) offset + (int) (offset >>> Integer.SIZE));
    }

    private static ByteBuffer read(RandomAccessFile file, BlockHandle block) throws IOException {
        return read(file, block.offset(), block.size() + TRAILER_BYTES);
    }

    private static ByteBuffer read(RandomAccessFile file, long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.seek(offset);
        file.readFully(bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
