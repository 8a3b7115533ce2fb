package io.whorl.storage;

import io.whorl.storage.PurgeSchedule.PurgeDelay;
import io.whorl.storage.PurgeSchedule.PurgeSample;
import io.whorl.storage.directory.DirectoryLossSignal;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Physically removes deleted and overwritten data from the database files within one day, and returns the space of
 * dropped replicas much sooner.
 *
 * <p>RocksDB keeps such data until a compaction reaches it. Compactions are triggered by writes, so on an idle node
 * they never run, and no RocksDB option changes that. {@code ttl} and periodic compactions skip a column family whose
 * files are all in level 0, which is the case on a small node, and they are considered only after a file has been
 * written. {@code CompactOnDeletionCollector} counts RocksDB deletes, but a deleted value is often first overwritten by
 * a record that marks the delete.
 *
 * <p>A background thread therefore flushes the memtables and runs a full compaction some time after a change
 * ({@link PurgeSchedule}).
 *
 * <p>Deleting the files that lie within a dropped range would be faster than a compaction. But RocksDB deletes such files
 * whatever their age, so it would also delete a replica that has been copied to the node again.
 */
final class PurgeCompactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeCompactor.class);
    private static final String SST_BYTES_PROPERTY = "rocksdb.live-sst-files-size";

    /** The approximate size of one compaction. Its input files occupy disk space until it completes. */
    private static final long MAX_COMPACTION_BYTES = 2L << 30;

    private final RocksHandles rocks;
    private final FreeSpaceGuard space;
    private final DirectoryLossSignal loss;
    private final DroppedRanges dropped;
    private final PurgeSchedule schedule;

    /** Deletes the journal's pages, which contain keys, and returns true on success. */
    private final BooleanSupplier drainJournal;

    private final CompactRangeOptions compactOptions = new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final CompactRangeOptions rewriteOptions = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    private final BackgroundCheck thread;

    /** Starts the purge thread. */
    PurgeCompactor(
            Path directory,
            RocksHandles rocks,
            FreeSpaceGuard space,
            DirectoryLossSignal loss,
            DroppedRanges dropped,
            PurgeDelay delay,
            BooleanSupplier drainJournal) {
        this.drainJournal = drainJournal;
        this.rocks = rocks;
        this.space = space;
        this.loss = loss;
        this.dropped = dropped;
        this.schedule = new PurgeSchedule(delay, System.nanoTime());
        this.thread = new BackgroundCheck(
                "whorl-storage-purge-" + directory.getFileName(), delay.betweenChecks(), this::check);
        thread.start();
    }

    private void check() {
        PurgeSample sample =
                new PurgeSample(System.nanoTime(), rocks.db().getLatestSequenceNumber(), sstBytes(), dropped.bytes());
        if (schedule.isDue(sample)) {
            boolean drained = drainJournal.getAsBoolean();
            boolean purged = purge(Math.max(0, sample.fileBytes() - schedule.unpurgedBytes(sample)));
            schedule.onPurged(sample, purged && drained);
        }
    }

    private long sstBytes() {
        try {
            return rocks.db().getAggregatedLongProperty(SST_BYTES_PROPERTY);
        } catch (RocksDBException e) {
            LOG.debug("could not determine the size of the SST files", e);
            return 0;
        }
    }

    /**
     * Compacts all column families, and returns true if all data deleted before the call is gone.
     *
     * @param bytes the size of the data that will remain
     */
    private boolean purge(long bytes) {
        if (loss.failure() != null || !space.hasSpaceFor(Math.min(bytes, MAX_COMPACTION_BYTES))) {
            return false;
        }
        long startNanos = System.nanoTime();
        try {
            for (ColumnFamilyHandle family : rocks.families()) {
                // This flushes the memtable first. RocksDB deletes a WAL file once no column family needs it.
                rocks.db().compactRange(family, null, null, compactOptions);
            }
            rewriteMovedFiles();
            LOG.debug("purged {} bytes in {} ms", bytes, (System.nanoTime() - startNanos) / 1_000_000);
            return true;
        } catch (RocksDBException e) {
            // Closing the engine also ends up here. If the disk is the cause, the next write reports it.
            LOG.debug("the purge failed; deleted data remains in the files", e);
            return false;
        }
    }

    /**
     * Rewrites the files that reached the last level by a trivial move. RocksDB moves a file without rewriting it if no
     * file in the target level overlaps it. A value and its tombstone then both survive if one ends a file and the
     * other starts the next. A real compaction into the last level zeroes the sequence numbers, so moved files are
     * recognized by having nonzero ones.
     */
    private void rewriteMovedFiles() throws RocksDBException {
        List<LiveFileMetaData> files = rocks.db().getLiveFilesMetaData();
        for (ColumnFamilyHandle family : rocks.families()) {
            byte[] name = family.getName();
            List<LiveFileMetaData> familyFiles = files.stream()
                    .filter(file -> Arrays.equals(file.columnFamilyName(), name))
                    .toList();
            int lastLevel =
                    familyFiles.stream().mapToInt(LiveFileMetaData::level).max().orElse(0);
            for (LiveFileMetaData file : familyFiles) {
                if (file.level() == lastLevel && lastLevel > 0 && file.smallestSeqno() > 0) {
                    rocks.db().compactRange(family, file.smallestKey(), file.largestKey(), rewriteOptions);
                }
            }
        }
    }

    /** Cancels any running purge and all of RocksDB's background work. Must be called only after the last write. */
    @Override
    public void close() {
        compactOptions.setCanceled(true);
        rewriteOptions.setCanceled(true);
        rocks.db().cancelAllBackgroundWork(false);
        thread.stop();
        compactOptions.close();
        rewriteOptions.close();
    }

    @Override
    public String toString() {
        return thread.toString();
    }
}
