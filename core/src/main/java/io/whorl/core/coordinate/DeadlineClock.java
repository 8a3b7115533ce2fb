package io.whorl.core.coordinate;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * The clock on which peers and clients state the instant by which this node must begin their write. It is the monotonic
 * clock plus the time for which the machine was suspended, because the callers' time runs on meanwhile. Thread-safe.
 *
 * <p>A suspension shows as a jump of the wall clock against the monotonic clock. A wall clock that is set forward looks the
 * same, and only makes the writes in flight late. One that is set back has no effect.
 *
 * <p>Instants are compared by their difference, and are never {@link #NONE}.
 */
public final class DeadlineClock {

    /** Stands for a missing instant. */
    public static final long NONE = 0;

    private static final long NANOS_PER_MILLI = 1_000_000L;
    /** Some wall clocks advance in steps of 16 ms. */
    private static final long TOLERANCE_NANOS = 20 * NANOS_PER_MILLI;
    /** Keeps the differences of instants from overflowing. */
    private static final long MAX_SPAN_NANOS = Long.MAX_VALUE / 4;

    private final LongSupplier nanoTime;
    private final LongSupplier wallMillis;
    private final AtomicReference<ClockOffsets> offsets;

    /** How far the wall clock and this clock are ahead of the monotonic clock, in nanoseconds. */
    private record ClockOffsets(long wall, long own) {}

    public DeadlineClock(LongSupplier nanoTime, LongSupplier wallMillis) {
        this.nanoTime = nanoTime;
        this.wallMillis = wallMillis;
        this.offsets = new AtomicReference<>(new ClockOffsets(wallNanos() - nanoTime.getAsLong(), 0));
    }

    /** Returns the instant that lies {@code nanos} after another. */
    public static long plus(long instant, long nanos) {
        return asInstant(instant + Math.min(nanos, MAX_SPAN_NANOS));
    }

    private static long asInstant(long nanos) {
        return nanos == NONE ? nanos - 1 : nanos;
    }

    public long now() {
        while (true) {
            ClockOffsets known = offsets.get();
            long wall = wallNanos();
            long monotonic = nanoTime.getAsLong();
            long jump = wall - monotonic - known.wall;
            if (jump < -TOLERANCE_NANOS) {
                // This thread may have been paused between the two readings.
                jump = Math.min(0, wallNanos() - monotonic - known.wall);
            }
            if (Math.abs(jump) <= TOLERANCE_NANOS) {
                return asInstant(monotonic + known.own);
            }
            long own = known.own + (jump > 0 ? jump + TOLERANCE_NANOS : 0);
            if (offsets.compareAndSet(known, new ClockOffsets(known.wall + jump, own))) {
                return asInstant(monotonic + own);
            }
        }
    }

    /** Returns an instant that this clock has reached, for a peer's {@link PeerClock}. Cheaper than {@link #now}. */
    public long reading() {
        return asInstant(nanoTime.getAsLong() + offsets.get().own);
    }

    /** Returns true if the instant has been reached. {@link #NONE} never is. */
    public boolean hasReached(long instant) {
        return instant != NONE && now() - instant >= 0;
    }

    /** Returns the earlier of a monotonic deadline and an instant of this clock, which may be missing, in monotonic time. */
    public long limit(long deadlineNanos, long instant) {
        if (instant == NONE) {
            return deadlineNanos;
        }
        // In this order, a pause between the two readings makes the result earlier.
        long monotonic = nanoTime.getAsLong();
        return monotonic + Math.min(deadlineNanos - monotonic, instant - now());
    }

    private long wallNanos() {
        return wallMillis.getAsLong() * NANOS_PER_MILLI;
    }
}
