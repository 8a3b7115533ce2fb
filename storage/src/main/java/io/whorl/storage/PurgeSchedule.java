package io.whorl.storage;

import java.time.Duration;

/**
 * Decides when {@link PurgeCompactor} runs. There are two reasons:
 *
 * <ul>
 *   <li><b>Something has changed.</b> The delay grows with the size of the database, which limits the average compaction
 *       rate to {@value #BYTES_PER_SECOND} bytes per second. Above about 15 GB the rate is higher, because the one-day
 *       guarantee takes precedence.
 *   <li><b>A tenth of the files has been {@linkplain DroppedRanges dropped}.</b> Replicas move away one after another,
 *       so the purge waits for a pause in the drops. It then runs once for all of them, and does not compete with
 *       their streams. During a long move it stops waiting after ten times the minimum delay.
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
     */
    record PurgeSample(long nanos, long sequence, long fileBytes, long droppedBytes) {}

    static final long BYTES_PER_SECOND = 256 << 10;

    /** A purge for dropped data rewrites at most this many bytes for each byte that it frees. */
    private static final int DROPPED_DIVISOR = 10;

    private final PurgeDelay delay;
    private long purgedSequence = -1;
    private long purgedDroppedBytes;
    private long seenDroppedBytes;
    private long changedAt;
    private long lastDropAt;

    /** The latest time at which too little had been dropped for a purge. */
    private long belowThresholdAt;

    private boolean hasFailed;

    /** Data left by an earlier process counts as a change. */
    PurgeSchedule(PurgeDelay delay, long nanos) {
        this.delay = delay;
        this.changedAt = nanos;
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
        if (now - changedAt >= delay.forSize(sample.fileBytes()).toNanos()) {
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
        hasFailed = !succeeded;
        if (succeeded) {
            purgedSequence = start.sequence();
            purgedDroppedBytes = start.droppedBytes();
        }
    }
}
