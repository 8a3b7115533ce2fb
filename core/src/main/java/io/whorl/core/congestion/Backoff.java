package io.whorl.core.congestion;

/**
 * Exponential backoff: delays that double from a minimum up to a maximum. The caller keeps the previous delay or the
 * number of failures, so a request allocates nothing for its backoff. The caller also adds jitter where nodes could
 * otherwise retry in lockstep.
 *
 * @param minNanos the first delay
 * @param maxNanos the longest delay
 */
public record Backoff(long minNanos, long maxNanos) {
    /** For the checks of a condition that usually holds within a round trip. */
    public static final Backoff POLL = new Backoff(500_000L, 50_000_000L);

    /** For a request that retries nodes that were overloaded or catching up. */
    public static final Backoff OVERLOAD = ofMillis(20, 500);

    /** Returns a backoff whose bounds are given in milliseconds. */
    public static Backoff ofMillis(long minMillis, long maxMillis) {
        return new Backoff(minMillis * 1_000_000L, maxMillis * 1_000_000L);
    }

    /** Returns a backoff that grows to {@code maxFactor} times its first delay. */
    public static Backoff upToFactor(long minNanos, int maxFactor) {
        return new Backoff(minNanos, minNanos > Long.MAX_VALUE / maxFactor ? Long.MAX_VALUE : minNanos * maxFactor);
    }

    /** Returns the delay that follows the given one, in nanoseconds. Pass 0 to get the first delay. */
    public long nextDelay(long previousNanos) {
        return previousNanos > maxNanos / 2 ? maxNanos : Math.max(minNanos, 2 * previousNanos);
    }

    /** Returns the delay after the given number of doublings, in nanoseconds; the first delay if that is not positive. */
    public long delayAfter(int doublings) {
        return doublings >= Long.numberOfLeadingZeros(minNanos)
                ? maxNanos
                : Math.min(maxNanos, minNanos << Math.max(0, doublings));
    }
}
