package io.whorl.storage;

import java.time.Duration;

/**
 * Decides when {@link PurgeCompactor} runs. There are four reasons:
 *
 * <ul>
 *   <li><b>Something has changed.</b> The delay grows with the size of the database, which limits the average compaction
 *       rate to {@value #BYTES_PER_SECOND} bytes per second. Above about 15 GB the rate is higher, because the one-day
 *       guarantee takes precedence.
 *   <li><b>A tenth of the files has been {@linkplain DroppedRanges dropped}.</b> Replicas move away one after another,
 *       so the purge waits for a pause in the drops. It then runs once for all of them, and does not compete with
 *       their streams. During a long move it stops waiting after ten times the minimum delay.
 *   <li><b>Space is short:</b> less than twice the reserve is free. A purge runs whenever writes have taken another
 *       half of the reserve, or half of the spare space if that is less.
 *   <li><b>The disk is full.</b> A purge runs at once, and again after every drop. Deletes of single keys touch nearly all files,
 *       so they have to free a fiftieth of them, or a fifth of the reserve if that is less. The purge then waits for a pause in
 *       the deletes, but not beyond the minimum delay or five times that amount. Fewer deletes are purged after the minimum
 *       delay if that lets writes resume.
 * </ul>
 *
 * <p>Times are in nanoseconds, on any monotonic clock.
 */
final class PurgeSchedule {
    /** The bounds of the delay between a change and the next purge. */
    record PurgeDelay(Duration min, Duration max) {
        /** The maximum of 16 hours leaves the rest of the day for the compaction itself. */
        static final PurgeDelay DEFAULT = new PurgeDelay(Duration.ofMinutes(1), Duration.ofHours(16));

        Duration forSize(long bytes) {
            Duration wait = Duration.ofSeconds(bytes / BYTES_PER_SECOND);
            Duration atLeastMin = wait.compareTo(min) < 0 ? min : wait;
            return atLeastMin.compareTo(max) > 0 ? max : atLeastMin;
        }

        Duration betweenChecks() {
            return min.dividedBy(10);
        }

        /** Returns the time without a drop that counts as a pause. */
        Duration pauseInDrops() {
            return min.dividedBy(4);
        }

        Duration maxWaitForPause() {
            return min.multipliedBy(10);
        }
    }

    /**
     * The state of the database at one check.
     *
     * @param sequence the sequence number of the latest write
     * @param fileBytes the size of the table files
     * @param droppedBytes the value of {@link DroppedRanges#bytes}
     * @param obsoleteBytes the value of {@link ObsoleteBytes#total}, which grows only while writes are rejected
     * @param spareBytes the free space beyond the reserve; negative while writes are rejected
     * @param reserveBytes the space that writes must leave free
     */
    record PurgeSample(
            long nanos,
            long sequence,
            long fileBytes,
            long droppedBytes,
            long obsoleteBytes,
            long spareBytes,
            long reserveBytes) {
        boolean isShortOfSpace() {
            return spareBytes < reserveBytes;
        }
    }

    static final long BYTES_PER_SECOND = 256 << 10;

    /** A purge for dropped data rewrites at most this many bytes for each byte that it frees. */
    private static final int DROPPED_DIVISOR = 10;

    /** On a full disk, a purge is worthwhile if it frees this many times less than that. */
    private static final int FULL_DISK_DIVISOR = 5;

    private final PurgeDelay delay;
    private final long openedAt;
    private long purgedSequence = -1;
    private long purgedDroppedBytes;
    private long seenDroppedBytes;
    private long purgedObsoleteBytes;
    private long seenObsoleteBytes;
    private long changedAt;
    private long lastDropAt;

    /** The latest time at which too little had been dropped for a purge. */
    private long belowThresholdAt;

    private boolean hasFailed;

    /** Whether the disk has been full since a successful purge began, so that all later changes have been measured. */
    private boolean isMeasured;

    /** The most spare space since the last purge. */
    private long peakSpareBytes = Long.MAX_VALUE;

    /**
     * Data left by an earlier process counts as a change, but is not purged before the minimum delay has passed.
     *
     * @param sincePurge the time since an earlier process last purged the database
     */
    PurgeSchedule(PurgeDelay delay, long nanos, Duration sincePurge) {
        this.delay = delay;
        this.openedAt = nanos;
        this.changedAt = nanos - sincePurge.toNanos();
        this.belowThresholdAt = nanos;
    }

    /** Takes note of a check, and returns true if a purge is due. */
    boolean isDue(PurgeSample sample) {
        long now = sample.nanos();
        if (sample.sequence() == purgedSequence) {
            changedAt = now;
        }
        if (sample.droppedBytes() != seenDroppedBytes) {
            seenDroppedBytes = sample.droppedBytes();
            lastDropAt = now;
        }
        peakSpareBytes = Math.max(peakSpareBytes, sample.spareBytes());
        isMeasured &= sample.spareBytes() < 0;
        boolean makesRoom = isMeasured ? isWorthwhile(sample) : needsSpace(sample);
        seenObsoleteBytes = sample.obsoleteBytes();
        if (sample.sequence() != purgedSequence && makesRoom) {
            return true;
        }
        if (now - changedAt >= delay.forSize(sample.fileBytes()).toNanos()
                && now - openedAt >= delay.min().toNanos()) {
            return true;
        }
        if (unpurgedBytes(sample) <= sample.fileBytes() / DROPPED_DIVISOR) {
            belowThresholdAt = now;
            return false;
        }
        boolean paused = now - lastDropAt >= delay.pauseInDrops().toNanos();
        return (paused && !hasFailed)
                || now - belowThresholdAt >= delay.maxWaitForPause().toNanos();
    }

    private boolean isWorthwhile(PurgeSample sample) {
        long obsolete = sample.obsoleteBytes() - purgedObsoleteBytes;
        long ample = Math.min(sample.fileBytes() / DROPPED_DIVISOR, sample.reserveBytes());
        boolean isOverdue = sample.nanos() - changedAt >= delay.min().toNanos();
        boolean hasWaited = sample.obsoleteBytes() == seenObsoleteBytes || isOverdue;
        boolean endsRejection = isOverdue && obsolete + sample.spareBytes() >= 0;
        return unpurgedBytes(sample) > 0
                || endsRejection
                || obsolete >= (hasWaited ? ample / FULL_DISK_DIVISOR : ample);
    }

    private boolean needsSpace(PurgeSample sample) {
        long allowance = Math.min(peakSpareBytes, sample.reserveBytes()) / 2;
        return sample.spareBytes() < 0
                || (sample.isShortOfSpace() && sample.spareBytes() <= peakSpareBytes - allowance);
    }

    /** Returns the bytes that have been dropped since the last successful purge began. */
    long unpurgedBytes(PurgeSample sample) {
        return sample.droppedBytes() - purgedDroppedBytes;
    }

    /**
     * Takes note of a purge. One that has failed is repeated after the normal delay, or for dropped data after the
     * longest wait for a pause.
     *
     * @param start the check at which the purge was due
     */
    void onPurged(PurgeSample start, boolean succeeded) {
        changedAt = start.nanos();
        belowThresholdAt = start.nanos();
        peakSpareBytes = 0;
        hasFailed = !succeeded;
        isMeasured = succeeded && start.spareBytes() < 0;
        if (succeeded) {
            purgedObsoleteBytes = start.obsoleteBytes();
            purgedSequence = start.sequence();
            purgedDroppedBytes = start.droppedBytes();
        }
    }
}
