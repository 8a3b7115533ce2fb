package io.whorl.core.coordinate;

/** The exponential backoff that a request applies before it retries nodes that were overloaded or catching up. */
public final class OverloadBackoff {
    private static final long MIN_DELAY_NANOS = 20_000_000L;
    private static final long MAX_DELAY_NANOS = 500_000_000L;

    private OverloadBackoff() {}

    /** Returns the delay that follows the given one, in nanoseconds. Pass 0 to get the first delay. */
    public static long nextDelay(long previousNanos) {
        return Math.min(MAX_DELAY_NANOS, Math.max(MIN_DELAY_NANOS, 2 * previousNanos));
    }
}
