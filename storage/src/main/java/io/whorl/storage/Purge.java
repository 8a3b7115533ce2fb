package io.whorl.storage;

import java.nio.file.Path;
import java.time.Duration;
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
 * Gets the bytes of what was deleted or replaced out of the files, within a day at the latest.
 *
 * <p>RocksDB leaves them there until a compaction comes by, which depends on how much is written: on a quiet node none ever does. Its options do not
 * change that. {@code ttl} and periodic compactions pass over a family whose files are all on the first level, as those of a small node are, and are looked at
 * only after something was written to a file. {@code CompactOnDeletionCollector} counts deletes, and a value is often replaced by the mark of its
 * delete first.
 *
 * <p>So a thread has the buffers written out and all levels merged some time after something was changed. That time grows with the size of the files, so that
 * the disk is asked for {@value #BYTES_PER_SECOND} bytes a second on average; only beyond some 15 GB is it more, since the day is promised.
 */
final class Purge implements AutoCloseable {
    /** How long a change may wait. */
    record Pace(Duration shortest, Duration longest) {
        /** The longest leaves the rest of the day for the work itself. */
        static final Pace DEFAULT = new Pace(Duration.ofMinutes(1), Duration.ofHours(16));

        Duration of(long bytes) {
            Duration wait = Duration.ofSeconds(bytes / BYTES_PER_SECOND);
            Duration enough = wait.compareTo(shortest) < 0 ? shortest : wait;
            return enough.compareTo(longest) > 0 ? longest : enough;
        }
    }

    static final long BYTES_PER_SECOND = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Purge.class);
    private static final String BYTES = "rocksdb.live-sst-files-size";

    /** What RocksDB merges at a time, about; until it is done, the old files are there too. */
    private static final long MERGED_AT_ONCE = 2L << 30;

    private static final int LOOKS = 10;

    private final RocksHandles rocks;
    private final FreeSpace space;
    private final Loss loss;
    private final Pace pace;

    /** Has the pages of the journal go, which name keys; whether they did. */
    private final BooleanSupplier emptyJournal;

    private final CompactRangeOptions merge = new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final CompactRangeOptions rewrite = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    private final Thread thread;
    private boolean stopping;

    /** Begins to look for changes; whatever an earlier process has left counts as one. */
    Purge(Path directory, RocksHandles rocks, FreeSpace space, Loss loss, Pace pace, BooleanSupplier emptyJournal) {
        this.emptyJournal = emptyJournal;
        this.rocks = rocks;
        this.space = space;
        this.loss = loss;
        this.pace = pace;
        this.thread = new Thread(this::run, "whorl-storage-purge-" + directory.getFileName());
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        long purged = -1;
        long changedAt = System.nanoTime();
        while (sleep(pace.shortest().toMillis() / LOOKS)) {
            long number = rocks.db().getLatestSequenceNumber();
            long now = System.nanoTime();
            if (number == purged) {
                changedAt = now;
            } else if (now - changedAt >= pace.of(bytes()).toNanos()) {
                boolean emptied = emptyJournal.getAsBoolean();
                purged = purge() && emptied ? number : purged;
                changedAt = now;
            }
        }
    }

    /** Until the next look; false if there is none. */
    private synchronized boolean sleep(long millis) {
        long end = System.nanoTime() + millis * 1_000_000;
        long left = millis;
        while (!stopping && left > 0) {
            try {
                wait(left);
            } catch (InterruptedException e) {
                // Whoever interrupts all threads of an application does not mean this one; it ends by close().
                LOG.debug("ignored an interrupt", e);
            }
            left = (end - System.nanoTime()) / 1_000_000;
        }
        return !stopping;
    }

    private long bytes() {
        try {
            return rocks.db().getAggregatedLongProperty(BYTES);
        } catch (RocksDBException e) {
            LOG.debug("how large the files are is not known", e);
            return 0;
        }
    }

    /** Whether nothing is left of what had been deleted before. If not, the next attempt is as far away as after a success. */
    private boolean purge() {
        long bytes = bytes();
        if (loss.why() != null || !space.has(Math.min(bytes, MERGED_AT_ONCE))) {
            return false;
        }
        long begin = System.nanoTime();
        try {
            for (ColumnFamilyHandle family : rocks.families()) {
                // Writes its buffer out first. A log goes when no family needs it any more.
                rocks.db().compactRange(family, null, null, merge);
            }
            rewriteMoved();
            LOG.debug("purged {} bytes in {} ms", bytes, (System.nanoTime() - begin) / 1_000_000);
            return true;
        } catch (RocksDBException e) {
            // Closing ends it too. If the disk is the cause, the next write says so.
            LOG.debug("the files still have what was deleted", e);
            return false;
        }
    }

    /**
     * RocksDB moves a file to the last level as it is if nothing there has its keys, and a value and its delete together if they are the end of one file and
     * the beginning of the next. What was merged into the last level has lost its sequence numbers, so those files are known by still having theirs.
     */
    private void rewriteMoved() throws RocksDBException {
        List<LiveFileMetaData> files = rocks.db().getLiveFilesMetaData();
        for (ColumnFamilyHandle family : rocks.families()) {
            byte[] name = family.getName();
            List<LiveFileMetaData> own = files.stream()
                    .filter(file -> Arrays.equals(file.columnFamilyName(), name))
                    .toList();
            int last = own.stream().mapToInt(LiveFileMetaData::level).max().orElse(0);
            for (LiveFileMetaData file : own) {
                if (file.level() == last && last > 0 && file.smallestSeqno() > 0) {
                    rocks.db().compactRange(family, file.smallestKey(), file.largestKey(), rewrite);
                }
            }
        }
    }

    /** Ends what is under way, and the database's own work in the background with it: to be called when nothing is written any more. */
    @Override
    public void close() {
        synchronized (this) {
            stopping = true;
            notifyAll();
        }
        merge.setCanceled(true);
        rewrite.setCanceled(true);
        rocks.db().cancelAllBackgroundWork(false);
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                // The thread uses what is freed next.
                interrupted = true;
            }
        }
        merge.close();
        rewrite.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return thread.getName();
    }
}
