package io.whorl.core.coordinate;

import java.util.concurrent.atomic.AtomicReference;

/**
 * A lower bound of the {@link DeadlineClock} of one incarnation of another node. Thread-safe.
 *
 * <p>When a message arrives, its sender's clock shows at least the reading in it, however long the message has travelled
 * (Cristian, "Probabilistic clock synchronization", 1989). The bound then advances with the local monotonic clock, less an
 * allowance for drift. A bound that is too low is safe: the peer rejects the write, and its response raises the bound.
 */
public final class PeerClock {

    /** NTP changes the rate of each of the two clocks by at most 1/2,000. */
    private static final int DRIFT_DIVISOR = 1_000;

    /** A reading that raises the bound by less is not worth storing. */
    private static final long MIN_GAIN_NANOS = 100_000L;

    /** A reading that is this much newer also lowers the bound, because the peer's clock may have stood still. */
    private static final long MAX_AGE_NANOS = 5_000_000_000L;

    private final long incarnation;
    private final AtomicReference<ReceivedReading> best;

    private record ReceivedReading(long reading, long receivedNanos) {

        long earliestAt(long nanoTime) {
            long elapsed = nanoTime - receivedNanos;
            return DeadlineClock.plus(reading, elapsed - Math.abs(elapsed) / DRIFT_DIVISOR);
        }
    }

    /** Creates the bound from the reading in a handshake. */
    public PeerClock(long incarnation, long reading, long receivedNanos) {
        this.incarnation = incarnation;
        this.best = new AtomicReference<>(new ReceivedReading(reading, receivedNanos));
    }

    /** Records a reading. Ignores a missing one, and that of another incarnation. */
    public void onReading(long fromIncarnation, long reading, long receivedNanos) {
        if (fromIncarnation != incarnation || reading == DeadlineClock.NONE) {
            return;
        }
        ReceivedReading known = best.get();
        if (reading - known.earliestAt(receivedNanos) >= MIN_GAIN_NANOS || reading - known.reading >= MAX_AGE_NANOS) {
            best.compareAndSet(known, new ReceivedReading(reading, receivedNanos));
        }
    }

    /**
     * Returns an instant that the peer's clock has reached by the given time of the local monotonic clock, or
     * {@link DeadlineClock#NONE} for another incarnation.
     */
    public long earliestAt(long ofIncarnation, long nanoTime) {
        return ofIncarnation == incarnation ? best.get().earliestAt(nanoTime) : DeadlineClock.NONE;
    }
}
