package io.whorl.core.meter;

/**
 * Estimates how fast a queue drains, as a moving average of the time between two departures while the queue is not
 * empty. One thread at a time may record departures, and any thread may read the estimate.
 */
public final class DrainRate {
    private static final int SMOOTHING_WINDOW = 8;
    private static final long MIN_ESTIMATE_NANOS = 1_000_000L;
    private static final long MAX_ESTIMATE_NANOS = 10_000_000_000L;

    private volatile long averageNanos;
    private volatile long lastDepartureNanos;
    private volatile boolean busy;

    /** Records that one element left the queue at the given time, and whether others are still queued. */
    public void recordDeparture(long now, boolean othersWait) {
        recordDeparture(now, 1, othersWait);
    }

    /** Records that {@code count} elements left the queue together. */
    public void recordDeparture(long now, int count, boolean othersWait) {
        if (busy) {
            long sample = Math.max(0, now - lastDepartureNanos) / count;
            averageNanos = averageNanos == 0 ? sample : averageNanos + (sample - averageNanos) / SMOOTHING_WINDOW;
        }
        lastDepartureNanos = now;
        busy = othersWait;
    }

    /** Returns true if an element has left within the given time, while others were queued. */
    public boolean hasAdvancedWithin(long nanos, long now) {
        return busy && now - lastDepartureNanos < nanos;
    }

    /**
     * Returns the estimated nanoseconds until the given number of elements have left the queue, clamped to between one
     * millisecond and ten seconds.
     */
    public long nanosFor(long departures, long now) {
        // A stalled queue is slower than its average suggests.
        long nanosPerDeparture = busy ? Math.max(averageNanos, now - lastDepartureNanos) : averageNanos;
        long bounded = nanosPerDeparture > MAX_ESTIMATE_NANOS / Math.max(1, departures)
                ? MAX_ESTIMATE_NANOS
                : nanosPerDeparture * departures;
        return Math.max(MIN_ESTIMATE_NANOS, bounded);
    }
}
