package io.whorl.storage.damage;

import io.whorl.storage.damage.SkippingScan.ReadableKeyVisitor;
import io.whorl.storage.directory.ReadErrors;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Status;

/** Reads a table file without its database. */
public final class TableFile {
    private TableFile() {}

    /** Returns true for wrong bytes, and for bytes that cannot be read. */
    public static boolean isCorruption(RocksDBException e) {
        return (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption)
                || ReadErrors.isFailedRead(e);
    }

    /** Rethrows an error that has another cause than damage. */
    public static void requireCorruption(RocksDBException e) throws RocksDBException {
        if (!isCorruption(e)) {
            throw e;
        }
    }

    public static RocksDBException corruption(String message) {
        return new RocksDBException(message, new Status(Status.Code.Corruption, Status.SubCode.None, message));
    }

    /** Opens a file and, if asked, reads all its blocks. Throws if what it reads does not match its checksum. */
    public static void verify(Path path, boolean readsAllBlocks) throws RocksDBException {
        // Without a filter policy, RocksDB would not read the partitions of a file's filter.
        try (BloomFilter filter = new BloomFilter();
                Options options =
                        new Options().setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(path.toString());
            if (readsAllBlocks) {
                reader.verifyChecksum();
            }
        }
    }

    /** Visits the keys of a span for which a file has a readable value, and returns the gaps that it cannot read. */
    static List<KeySpan> scan(Path path, KeySpan span, ReadableKeyVisitor<Object> visitor) throws RocksDBException {
        // With a cache, RocksDB would read the whole index at once, and fail if any part of it is damaged.
        try (Options lazy = new Options().setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
                ReadOptions reading = new ReadOptions();
                SstFileReader file = new SstFileReader(lazy)) {
            try {
                file.open(path.toString());
            } catch (RocksDBException e) {
                requireCorruption(e);
                return List.of(span);
            }
            return new SkippingScan<>(() -> file.newIterator(reading), SstFileReaderIterator::key).scan(span, visitor);
        }
    }
}
