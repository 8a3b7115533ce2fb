package io.whorl.storage;

import io.whorl.storage.PurgeSchedule.PurgeDelay;
import java.time.Duration;

/**
 * Notices that the files which a purge replaces keep their space, as they do under a snapshot of the file system. Such a purge
 * would fill the disk that it is meant to free, so it is suspended once space is short.
 *
 * <p>The measure is the <em>capacity</em>: the spare space plus the size of the database's files. The node's own writes do not
 * change it. Another program's writes do, and look like a snapshot, so a suspended purge is tried again from time to time.
 */
final class WithheldSpace {

    private static final Duration RETRY_WHILE_FULL = Duration.ofHours(1);

    private final long toleranceBytes;
    private long capacityAtStart;
    private long capacityToResume;
    private long suspendedAt;

    /** The number of consecutive purges that have been suspended. */
    private volatile int suspensions;

    /** @param toleranceBytes the loss of capacity that preallocated files can explain */
    WithheldSpace(long toleranceBytes) {
        this.toleranceBytes = toleranceBytes;
    }

    void onPurgeStarted(long capacity) {
        capacityAtStart = capacity;
    }

    void onPurgeCompleted() {
        suspensions = 0;
    }

    /** Returns true if the running purge has cost space, and has to end. */
    boolean suspendIfLost(long capacity, long nanos) {
        long lost = capacityAtStart - capacity;
        if (lost <= toleranceBytes) {
            return false;
        }
        capacityToResume = capacity + lost / 2;
        suspendedAt = nanos;
        suspensions++;
        return true;
    }

    boolean isSuspended() {
        return suspensions > 0;
    }

    /** Returns true if the suspended purge should be tried again. A node that rejects writes has less to lose. */
    boolean mayResume(long capacity, long nanos, boolean isFull) {
        Duration pause = isFull ? RETRY_WHILE_FULL : PurgeDelay.DEFAULT.max();
        return capacity >= capacityToResume || (isFull && suspensions == 1) || nanos - suspendedAt >= pause.toNanos();
    }
}
