package io.whorl.internal.node;

import io.whorl.core.congestion.Backoff;

/**
 * Counts and spaces the passes of a {@link DamagedFileCleanup}. During the first passes, the writes of a file may still be on their
 * way to a replica. The count begins again when the cluster starts or stops moving replicas.
 */
final class CleanupSchedule {
    /** With their pauses, these passes take at least half a minute. */
    private static final int FIRST_PASSES = 5;

    /** Incomplete passes hold actor retirement back for about three hours. */
    private static final int MAX_UNDECIDED_PASSES = 20;

    private static final Backoff PAUSES = Backoff.ofMillis(2_000, 15 * 60_000);

    private boolean isStable;
    private int passes;
    private int completePasses;
    private long nextPassAt;

    /** @param isStable true if no replica is being moved or rebuilt */
    void setStable(boolean isStable) {
        if (isStable != this.isStable) {
            this.isStable = isStable;
            passes = 0;
            completePasses = 0;
        }
    }

    boolean isStable() {
        return isStable;
    }

    boolean isDue(long now) {
        return passes == 0 || now - nextPassAt >= 0;
    }

    /**
     * Returns the pause before the next pass, in nanoseconds.
     *
     * @param isComplete true if the pass has compared every file with the reports of all replicas
     */
    long endPass(long now, boolean isComplete) {
        completePasses += isComplete ? 1 : 0;
        long pause = PAUSES.delayAfter(passes++);
        nextPassAt = now + pause;
        return pause;
    }

    /** The rebuild shows that the other copies are readable. Before its end a scan does, if nothing else has made room. */
    boolean scansReplicas() {
        return !isStable && passes >= FIRST_PASSES - 1;
    }

    /** Returns true if the writes that the cluster still lacks are not expected to arrive. */
    boolean isDecided() {
        return completePasses >= FIRST_PASSES || passes >= MAX_UNDECIDED_PASSES;
    }

    boolean holdsRetirement() {
        return !isStable || !isDecided();
    }
}
