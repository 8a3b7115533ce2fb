package io.whorl.core.version;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A node's hybrid logical clock (Kulkarni et al., Logical Physical Clocks, OPODIS 2014, figure 5). Its timestamps are
 * close to wall-clock time, and are higher than every timestamp that it has issued or accepted before, even if the wall
 * clock stops or steps back. The caller supplies the wall-clock time.
 *
 * <p>The class is thread-safe through one {@link AtomicLong}. All lanes of a node share one clock, because a client
 * that writes to two partitions through the same node may expect the second write to have the later timestamp. It is
 * lock-free because lanes must not wait for each other.
 *
 * <p>Each timestamp begins a new microsecond, so that its write can use any timestamp of that microsecond. If more than a
 * thousand are issued in a millisecond, they overflow into the next millisecond, which preserves their order.
 */
public final class HybridClock {
    private final long maxAheadMillis;
    private final AtomicLong latest = new AtomicLong();

    /**
     * Creates a clock.
     *
     * @param maxAheadMillis how many milliseconds an observed timestamp may be ahead of the wall clock and still be
     *     accepted. The limit keeps a peer with a wrong clock from dragging this node's time forward.
     * @throws IllegalArgumentException if the limit is negative
     */
    public HybridClock(long maxAheadMillis) {
        if (maxAheadMillis < 0) {
            throw new IllegalArgumentException("maxAheadMillis must not be negative, but was " + maxAheadMillis);
        }
        this.maxAheadMillis = maxAheadMillis;
    }

    /**
     * Returns a timestamp that is higher than every timestamp issued or accepted before.
     *
     * @param wallMicros the wall-clock time in microseconds since 1970 UTC, which is clamped to the years 1970 to 6429
     * @throws IllegalStateException if no higher timestamp exists, which happens in the year 6429
     */
    public long next(long wallMicros) {
        long now = HybridTimestamp.ofMicros(wallMicros);
        while (true) {
            long before = latest.get();
            long used = HybridTimestamp.endOfMicrosecond(before);
            if (used == Long.MAX_VALUE) {
                throw new IllegalStateException(
                        "the hybrid clock has reached its maximum timestamp; check the wall clock");
            }
            long next = Math.max(used + 1, now);
            if (latest.compareAndSet(before, next)) {
                return next;
            }
        }
    }

    /**
     * Advances the clock to a timestamp from another node, so that the next local timestamp is higher.
     *
     * @param timestamp the observed timestamp
     * @param wallMillis the wall-clock time in milliseconds since 1970 UTC
     * @return false if the timestamp was ignored because it is negative or too far ahead of the wall clock
     */
    public boolean observe(long timestamp, long wallMillis) {
        if (timestamp < 0 || HybridTimestamp.wallMillis(timestamp) - clamped(wallMillis) > maxAheadMillis) {
            return false;
        }
        long before = latest.get();
        while (timestamp > before && !latest.compareAndSet(before, timestamp)) {
            before = latest.get();
        }
        return true;
    }

    /** Returns the highest timestamp issued or accepted so far, or 0 if there is none. */
    public long latest() {
        return latest.get();
    }

    private static long clamped(long wallMillis) {
        return Math.max(0, Math.min(wallMillis, HybridTimestamp.MAX_WALL_MILLIS));
    }
}
