package io.whorl.storage.directory;

import java.nio.file.Path;

/**
 * Sizes RocksDB's files and compactions for a volume, so that a compaction fits into the space that is reserved for it.
 *
 * <p>A compaction frees its input files only when it has written all its output. With RocksDB's defaults that output
 * can have gigabytes, so a full volume could never get rid of its deleted data. All sizes are therefore fractions of the
 * volume, up to those defaults.
 *
 * @param volumeBytes the size of the file system
 */
public record DiskBudget(long volumeBytes) {
    private static final long MIN_BYTES = 64 << 10;

    /** RocksDB's default for {@code target_file_size_base}. */
    private static final long MAX_TABLE_BYTES = 64L << 20;

    /** RocksDB's default for {@code max_compaction_bytes}. */
    private static final long MAX_COMPACTION_BYTES = 25 * MAX_TABLE_BYTES;

    private static final long MAX_RESERVE_BYTES = 4L << 30;

    /** About half a minute of compaction. Each slice also compacts what was written during the previous one. */
    private static final long MAX_PURGE_SLICE_BYTES = 2L << 30;

    /** Returns the budget of an existing directory's volume. A volume of unknown size counts as unlimited. */
    public static DiskBudget of(Path directory) {
        long total = directory.toFile().getTotalSpace();
        return new DiskBudget(total > 0 ? total : Long.MAX_VALUE);
    }

    /** Returns the size of a table file. Smaller files would be too many to keep them all open. */
    public long tableBytes() {
        return Math.min(MAX_TABLE_BYTES, fraction(128));
    }

    public long maxWriteBufferBytes() {
        return fraction(192);
    }

    public long maxWalBytes() {
        return fraction(64);
    }

    /**
     * Returns the input size at which RocksDB adds no further file to a compaction. RocksDB also ends an output file
     * that overlaps this much of the level below, which bounds the compaction of that file.
     */
    public long compactionBytes() {
        return Math.min(MAX_COMPACTION_BYTES, fraction(48));
    }

    /** Returns the space that a compaction below level 0 may need: its last file can double the input. */
    public long compactionSpaceBytes() {
        return 2 * compactionBytes() + tableBytes();
    }

    /** Returns the space for one compaction, and for the deletes and flushes during it. */
    public long reserveBytes() {
        return Math.min(MAX_RESERVE_BYTES, fraction(12));
    }

    /**
     * Returns the limit for level 0 and the level below it together, whose compaction cannot be divided. It applies however much
     * is free, because another program can take all but the reserve at any time. It exceeds the capacity of both levels by a
     * third, so that writes continue during their compaction.
     */
    public long maxLevelZeroStepBytes() {
        return fraction(18);
    }

    /** Returns the largest size at which level 0, or the level below it, becomes due for a compaction. */
    public long maxLevelZeroBytes() {
        return fraction(48);
    }

    /** Returns the size of a slice of a {@code PurgePass}. */
    public long purgeSliceBytes() {
        return Math.min(MAX_PURGE_SLICE_BYTES, fraction(4));
    }

    /** Returns the most space that deletes have to leave free. */
    public long maxDeleteFloorBytes() {
        return fraction(200);
    }

    private long fraction(int divisor) {
        return Math.max(MIN_BYTES, volumeBytes / divisor);
    }
}
