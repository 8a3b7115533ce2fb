package io.whorl.core.coordinate;

/** The delays between the checks of a condition that usually holds within a round trip. */
public final class PollBackoff {
    private static final long MIN_DELAY_NANOS = 500_000L;
    private static final long MAX_DELAY_NANOS = 50_000_000L;

    private PollBackoff() {}

    /** Returns the next delay in nanoseconds, given the previous one or 0. */
    public static long nextDelay(long previousNanos) {
        return Math.min(MAX_DELAY_NANOS, Math.max(MIN_DELAY_NANOS, 2 * previousNanos));
    }
}
