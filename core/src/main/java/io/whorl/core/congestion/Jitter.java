package io.whorl.core.congestion;

/**
 * Estimates how much the round trips of a transfer vary for other reasons than its own queue. That queue shrinks only with the
 * bytes in flight, so a round trip that falls by more than they do shows jitter. Not thread-safe.
 */
final class Jitter {
    /** Each response reduces the estimate by this fraction, unless it confirms it. */
    private static final int DECAY_DIVISOR = 32;

    private final long maxNanos;
    private long nanos;
    private long lastRoundTrip;
    private long lastBytes;

    Jitter(long maxNanos) {
        this.maxNanos = maxNanos;
    }

    /** @param bytes what the transfer has delivered during the round trip */
    void onResponse(long roundTrip, long bytes) {
        long expected = bytes < lastBytes ? (long) ((double) lastRoundTrip * bytes / lastBytes) : lastRoundTrip;
        // Two round trips in a row rarely span the whole range.
        long range = 2 * (expected - roundTrip);
        nanos = Math.min(maxNanos, Math.max(range, nanos - nanos / DECAY_DIVISOR));
        lastRoundTrip = roundTrip;
        lastBytes = bytes;
    }

    long nanos() {
        return nanos;
    }
}
