package io.whorl.core.repair.pacing;

import java.util.function.LongSupplier;

/**
 * A token bucket that limits the bytes per second that repair transfers. The rate may change at any time. An overdraft
 * is repaid by waiting.
 */
public final class RepairRateLimiter {
    private static final long SECOND = 1_000_000_000L;
    private static final int BURST_DIVISOR = 4;

    /** The time for which unused capacity accumulates. */
    public static final long BURST_NANOS = SECOND / BURST_DIVISOR;

    /** A waiting transfer checks again after this time at the latest, because an operator may have raised the rate. */
    private static final long MAX_DELAY_NANOS = SECOND;

    private final LongSupplier bytesPerSecond;
    private final int batchBytes;
    private double tokens;
    private long refilledAt;
    private boolean started;

    public RepairRateLimiter(LongSupplier bytesPerSecond, int batchBytes) {
        this.bytesPerSecond = bytesPerSecond;
        this.batchBytes = batchBytes;
        this.tokens = maxTokens();
    }

    /** Returns true if another batch may be transferred now. */
    public boolean hasCapacity(long now) {
        double refill = started ? (double) rate() * (now - refilledAt) / SECOND : 0;
        tokens = Math.min(maxTokens(), tokens + refill);
        started = true;
        refilledAt = now;
        return tokens > 0;
    }

    /** Returns the nanoseconds after which {@link #hasCapacity} should be called again. */
    public long delayNanos() {
        return tokens > 0 ? 0 : Math.min(MAX_DELAY_NANOS, (long) ((1 - tokens) * SECOND / rate()) + 1);
    }

    /** Deducts transferred bytes. A negative number refunds bytes that were reserved but not transferred. */
    public void spend(long bytes) {
        tokens = Math.min(maxTokens(), tokens - bytes);
    }

    private long maxTokens() {
        return Math.max(batchBytes, rate() / BURST_DIVISOR);
    }

    private long rate() {
        return Math.max(1, bytesPerSecond.getAsLong());
    }
}
