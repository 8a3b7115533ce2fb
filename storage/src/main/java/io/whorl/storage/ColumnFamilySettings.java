package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.storage.TieringPolicy.LevelZeroCapacity;
import io.whorl.storage.damage.OpenMode;
import io.whorl.storage.directory.DiskBudget;
import io.whorl.storage.files.TableCompatibility;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;

/**
 * Builds the options of each column family.
 *
 * <p>Write buffer sizes are given in sixteenths of the engine's write buffer budget. They are chosen so that all
 * buffers, plus one more buffer of records that is being flushed, add up to about that budget. RocksDB's global limit
 * across all engines is then rarely reached. When it is reached, RocksDB flushes the oldest buffer, however small that
 * buffer is.
 *
 * @param options the engine's options
 * @param cache the block cache
 * @param bloom the Bloom filter for column families that serve point lookups
 * @param writeBufferBytes the engine's write buffer budget
 * @param filtersLastLevel whether the last level of the records has Bloom filters
 * @param isLazy whether tables are read without filters and without the cache ({@link OpenMode#LAZY})
 * @param disk the sizes that the volume allows
 * @param freeBytes the free space of the volume
 */
record ColumnFamilySettings(
        RocksOptions options,
        Cache cache,
        BloomFilter bloom,
        long writeBufferBytes,
        boolean filtersLastLevel,
        boolean isLazy,
        DiskBudget disk,
        long freeBytes) {
    private static final int TABLE_FORMAT = 6;
    private static final String INSERT_HINT = "memtable_insert_with_hint_prefix_extractor";
    private static final int BUDGET_PARTS = 16;
    private static final long MIN_BUFFER_BYTES = 64 * 1024;

    /**
     * The number of write buffers that a column family may have before writes stall. One is filled while the others are
     * flushed.
     */
    private static final int MAX_WRITE_BUFFERS = 4;

    /**
     * The size of a memtable's Bloom filter, as a fraction of the memtable. A coordinator reads a key before it writes
     * it, and without the filter a read of a new key would search every memtable.
     */
    private static final double MEMTABLE_BLOOM_RATIO = 0.01;

    /**
     * One in this many index entries has its whole key; the others have only what differs from their predecessor.
     * Neighbouring keys share at least the replica id, so the index shrinks to a fraction, in the cache as well as on
     * disk, and is not worth compressing.
     */
    private static final int INDEX_RESTART_INTERVAL = 16;

    /**
     * The number of range deletes at which a memtable is flushed. The first read after each range delete sorts all those
     * of the memtable again, and dropping a bucket adds thousands.
     */
    private static final int MAX_RANGE_DELETES = 1_000;

    // The keys of a replica's records start with the replica id. The keys of its dots start with the replica id and an
    // actor, and an actor's next dot is its largest so far. The keys of its registers and its indexes start with a tag
    // and the replica id. These prefixes serve as memtable insert hints: the search for the insert position starts
    // where the last key with the same prefix was inserted.
    private static final int TAG_BYTES = 1;
    private static final int REPLICA_BYTES = 12;
    private static final int ACTOR_BYTES = 13;

    /** Returns the options of the journal's column family. Its pages are too short-lived to be worth compressing. */
    ColumnFamilyOptions journal() {
        return of(2, false, 0).setCompressionType(CompressionType.NO_COMPRESSION);
    }

    /** Returns the options of a space's column family. */
    ColumnFamilyOptions of(Space space) {
        return switch (space) {
            case RECORDS -> records();
            // Dot logs need no Bloom filter: they are deleted soon, and only keys that exist are looked up.
            case DOTS -> of(3, false, REPLICA_BYTES + ACTOR_BYTES);
            case HINTS -> of(2, true, 0);
            case META -> of(1, true, TAG_BYTES + REPLICA_BYTES).setMemtableMaxRangeDeletions(MAX_RANGE_DELETES);
        };
    }

    private ColumnFamilyOptions records() {
        LevelZeroCapacity levelZero =
                TieringPolicy.of(writeBufferBytes, disk).maxCapacity(freeBytes - disk.reserveBytes());
        return of(6, true, REPLICA_BYTES)
                .setMemtableMaxRangeDeletions(MAX_RANGE_DELETES)
                .setOptimizeFiltersForHits(!filtersLastLevel)
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_RATIO)
                .setMaxBytesForLevelBase(levelZero.bytes())
                .setLevel0FileNumCompactionTrigger(levelZero.files());
    }

    private ColumnFamilyOptions of(int sixteenths, boolean useBloomFilter, int hintPrefixLength) {
        long bufferBytes = Math.min(disk.maxWriteBufferBytes(), writeBufferBytes * sixteenths / BUDGET_PARTS);
        return withInsertHints(hintPrefixLength)
                .setTableFormatConfig(tableFormat(useBloomFilter))
                .setWriteBufferSize(Math.max(MIN_BUFFER_BYTES, bufferBytes))
                .setTargetFileSizeBase(disk.tableBytes())
                .setMaxCompactionBytes(disk.compactionBytes())
                .setMaxBytesForLevelBase(TieringPolicy.leveledBytes(disk))
                .setMaxWriteBufferNumber(MAX_WRITE_BUFFERS)
                .setCompressionType(
                        options.compression() == RocksOptions.Compression.LZ4
                                ? CompressionType.LZ4_COMPRESSION
                                : CompressionType.NO_COMPRESSION);
    }

    /**
     * Indexes and filters are kept in the block cache, so that a node's memory stays bounded as its data grows. Once
     * they outgrow the cache, a lookup has to read them from the file again. Those of a whole file have about a
     * megabyte, so column families with point lookups partition them into blocks of 4 KiB, below a small top level that
     * stays in memory (RocksDB wiki, "Partitioned Index/Filters"). Each file describes its own layout, so files with
     * either layout are readable.
     */
    private BlockBasedTableConfig tableFormat(boolean useBloomFilter) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                .setFormatVersion(TABLE_FORMAT);
        TableCompatibility.keepReadableByOlderVersions(table);
        if (useBloomFilter) {
            table.setFilterPolicy(bloom)
                    .setIndexType(IndexType.kTwoLevelIndexSearch)
                    .setPartitionFilters(true)
                    .setPinTopLevelIndexAndFilter(true)
                    .setIndexBlockRestartInterval(INDEX_RESTART_INTERVAL)
                    .setEnableIndexCompression(false);
        }
        if (isLazy) {
            table.setFilterPolicy(null)
                    .setNoBlockCache(true)
                    .setCacheIndexAndFilterBlocks(false)
                    .setPinL0FilterAndIndexBlocksInCache(false);
        }
        return table;
    }

    /**
     * Returns options with memtable insert hints for keys that share their first {@code prefixLength} bytes. A length
     * of 0 disables the hints.
     */
    private static ColumnFamilyOptions withInsertHints(int prefixLength) {
        if (prefixLength == 0) {
            return new ColumnFamilyOptions();
        }
        // The Java binding has no setter for this option.
        Properties properties = new Properties();
        properties.setProperty(INSERT_HINT, "rocksdb.FixedPrefix." + prefixLength);
        ColumnFamilyOptions options = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties);
        if (options == null) {
            throw new IllegalStateException(
                    "this RocksDB version does not support " + INSERT_HINT + "; version 10.10 does");
        }
        return options;
    }
}
