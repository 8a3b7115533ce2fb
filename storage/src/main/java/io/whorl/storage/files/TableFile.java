package io.whorl.storage.files;

import io.whorl.storage.directory.ReadErrors;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Status;

/**
 * One table file, read without its database.
 *
 * <p>RocksDB can neither skip a damaged block nor drop a file of level 0, and dropping a whole file would lose its intact
 * entries. So the block is overwritten with an {@link EmptyBlock}. RocksDB's error message has its position and checksum
 * ({@code VerifyBlockChecksum}). If a version of RocksDB changes that message, the damage counts as beyond repair.
 */
public final class TableFile implements AutoCloseable {
    /** Type 4 is XXH3, whose stored value is the computed one plus a constant of the block. */
    public static final Pattern MISMATCH = Pattern.compile(
            "checksum mismatch: stored[^=]*= (\\d+), computed = (\\d+), type = 4 .* offset (\\d+) size (\\d+)");

    /** Each block costs two passes over the file. A disk that damages more has to be replaced. */
    private static final int MAX_DAMAGED_BLOCKS = 256;

    private final Path path;

    /** Without a filter policy, RocksDB would not read the partitions of a file's filter. */
    private final BloomFilter filter = new BloomFilter();

    private final Options options =
            new Options().setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
    private final ReadOptions readOptions = new ReadOptions().setFillCache(false);
    private final SstFileReader reader = new SstFileReader(options);

    /** The keys from {@code first} to {@code last}, both inclusive. */
    public record KeySpan(byte[] first, byte[] last) {
        public boolean overlaps(byte[] otherFirst, byte[] otherLast) {
            return Arrays.compareUnsigned(first, otherLast) <= 0 && Arrays.compareUnsigned(otherFirst, last) <= 0;
        }
    }

    /** Receives keys in ascending order. */
    public interface TableKeyVisitor {
        void visit(byte[] key) throws RocksDBException;
    }

    public TableFile(Path path) throws RocksDBException {
        this.path = path;
        try {
            reader.open(path.toString());
        } catch (RocksDBException e) {
            close();
            throw e;
        }
    }

    /** Returns true for wrong bytes, and for bytes that cannot be read. */
    public static boolean isCorruption(RocksDBException e) {
        return (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption)
                || ReadErrors.isFailedRead(e);
    }

    public static RocksDBException corruption(String message) {
        return new RocksDBException(message, new Status(Status.Code.Corruption, Status.SubCode.None, message));
    }

    /** Returns the size of the data blocks, with which the file begins. */
    public long dataBytes() throws RocksDBException {
        return reader.getTableProperties().getDataSize();
    }

    /** Reads all blocks, and throws if one does not match its checksum. */
    public void verify() throws RocksDBException {
        reader.verifyChecksum();
    }

    /** Returns true if all entries of a file can be read when its filter is ignored. */
    public static boolean hasIntactEntries(Path path) {
        try (Options withoutFilter = new Options();
                SstFileReader reader = new SstFileReader(withoutFilter)) {
            reader.open(path.toString());
            reader.verifyChecksum();
            return true;
        } catch (RocksDBException e) {
            return false;
        }
    }

    /**
     * Replaces the damaged data blocks with empty ones, and syncs the file. No database may be using it.
     *
     * @throws RocksDBException if another part of the file is damaged, or too many blocks are
     */
    public void emptyDamagedBlocks() throws IOException, RocksDBException {
        String compression = reader.getTableProperties().getCompressionName();
        if (!compression.equals("LZ4")) {
            throw new RocksDBException("only files with LZ4 compression can be repaired, but it has " + compression);
        }
        long dataBytes = dataBytes();
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            long emptied = -1;
            for (int pass = 0; ; pass++) {
                try {
                    verify();
                    file.getFD().sync();
                    return;
                } catch (RocksDBException e) {
                    Matcher block = MISMATCH.matcher(String.valueOf(e.getMessage()));
                    if (!block.find()
                            || Long.parseLong(block.group(3)) >= dataBytes
                            || pass == 2 * MAX_DAMAGED_BLOCKS) {
                        throw e;
                    }
                    emptied = overwrite(file, block, emptied);
                }
            }
        }
    }

    /**
     * The first call for a block stores a checksum of 0,
     * and the second stores the checksum that RocksDB has then computed. Returns the block's offset.
     */
    private static long overwrite(RandomAccessFile file, Matcher block, long previousOffset) throws IOException {
        long offset = Long.parseLong(block.group(3));
        int size = Integer.parseInt(block.group(4));
        if (offset != previousOffset) {
            file.seek(offset);
            file.write(EmptyBlock.ofSize(size));
            file.write(EmptyBlock.COMPRESSION_TYPE);
            file.writeInt(0);
        } else {
            file.seek(offset + size + 1);
            file.writeInt(
                    Integer.reverseBytes((int) (Long.parseLong(block.group(2)) - Long.parseLong(block.group(1)))));
        }
        return offset;
    }

    /**
     * Returns spans that contain all keys of the damaged blocks. Each reaches from one readable key to the next.
     *
     * @param repaired a copy of this file in which those blocks are empty
     * @param whole the smallest and the largest key of this file
     */
    public List<KeySpan> unreadableSpans(TableFile repaired, KeySpan whole) throws RocksDBException {
        List<KeySpan> spans = new ArrayList<>();
        try (SstFileReaderIterator damaged = reader.newIterator(readOptions);
                SstFileReaderIterator intact = repaired.reader.newIterator(readOptions)) {
            byte[] previous = whole.first();
            damaged.seekToFirst();
            for (intact.seekToFirst(); intact.isValid(); intact.next()) {
                byte[] key = intact.key();
                if (!damaged.isValid()) {
                    spans.add(new KeySpan(previous, key));
                    damaged.seek(key);
                }
                if (damaged.isValid()) {
                    requireFaithfulCopy(Arrays.equals(damaged.key(), key));
                    damaged.next();
                }
                previous = key;
            }
            intact.status();
            requireFaithfulCopy(!damaged.isValid());
            try {
                damaged.status();
            } catch (RocksDBException e) {
                spans.add(new KeySpan(previous, whole.last()));
            }
        }
        return spans;
    }

    private static void requireFaithfulCopy(boolean isFaithful) throws RocksDBException {
        if (!isFaithful) {
            throw new RocksDBException("its copy has other damage, so the disk or the memory is unreliable");
        }
    }

    public boolean isDamagedIn(KeySpan span) throws RocksDBException {
        try {
            visitKeys(span, key -> {});
            return false;
        } catch (RocksDBException e) {
            if (!isCorruption(e)) {
                throw e;
            }
            return true;
        }
    }

    /** Visits the keys of a span for which this file has a value. */
    public void visitKeys(KeySpan span, TableKeyVisitor visitor) throws RocksDBException {
        visitKeys(span.first(), Arrays.copyOf(span.last(), span.last().length + 1), Long.MAX_VALUE, visitor);
    }

    /** Visits the first keys from {@code from} to {@code to}, exclusive, for which this file has a value. */
    public void visitKeys(byte[] from, byte[] to, long maxKeys, TableKeyVisitor visitor) throws RocksDBException {
        try (SstFileReaderIterator keys = reader.newIterator(readOptions)) {
            keys.seek(from);
            for (long i = 0; i < maxKeys && keys.isValid() && Arrays.compareUnsigned(keys.key(), to) < 0; i++) {
                visitor.visit(keys.key());
                keys.next();
            }
            keys.status();
        }
    }

    @Override
    public void close() {
        reader.close();
        readOptions.close();
        options.close();
        filter.close();
    }
}
