package io.whorl.core.node.admission;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Distinguishes overload from a burst. Both make requests queue, but a burst ends.
 *
 * <p>The detector is evaluated twice a second. It reports overload once asynchronous requests have arrived faster than
 * they completed for 2.5 s. A long queue alone is no sign of overload: it may be what remains of a burst, or belong to
 * an application that keeps a fixed number of requests in flight.
 *
 * <p>A period is longer if the JVM pauses, and a growing queue makes garbage collections long. The 2.5 s are therefore
 * measured by the clock. They must also span three periods, because a single burst can fall into two.
 *
 * <p>The overload is over when no request has been rejected for two periods. One period is enough if no request arrived
 * at the queue during it, and all requests have completed. An empty queue alone would not show the end, because shedding
 * keeps the queue short.
 *
 * <p>{@link #recordArrival} and {@link #recordRejection} can be called on any thread, the other methods only on the lane.
 */
final class OverloadDetector {
    static final long PERIOD_NANOS = 500_000_000L;

    private static final int PERIODS_TO_SUSPECT = 2;
    private static final int MIN_PERIODS_TO_BEGIN = 3;
    private static final long NANOS_TO_BEGIN = 5 * PERIOD_NANOS;
    private static final int PERIODS_TO_END = 2;

    /** A backlog that grows by less than this fraction of the arrivals may only be fluctuating. */
    private static final int GROWTH_DIVISOR = 8;

    /** The same holds for growth by fewer requests than this. */
    private static final int MIN_GROWTH = 64;

    private final AtomicInteger arrivals = new AtomicInteger();
    private final AtomicInteger rejections = new AtomicInteger();
    private int expired;
    private int previousBacklog;
    private boolean overloaded;

    /** The number of consecutive periods that contradict {@link #overloaded}. */
    private int periods;

    /** When the first of these periods began, or the current period if there are none. */
    private long periodsStartedAt;

    /** Records an asynchronous request that could not be admitted at once. */
    void recordArrival() {
        arrivals.incrementAndGet();
    }

    /** Records that an asynchronous request was rejected. */
    void recordRejection() {
        rejections.incrementAndGet();
    }

    /** Records that a request left the queue because it could not complete by its deadline. */
    void recordExpiry() {
        expired++;
    }

    /**
     * Ends a period, and returns true if there is overload.
     *
     * @param backlog the number of requests that are queued or in flight
     */
    boolean endPeriod(int backlog, long now) {
        int arrived = arrivals.getAndSet(0);
        boolean hasRejected = rejections.getAndSet(0) > 0;
        boolean hasGrown = backlog - previousBacklog + expired > Math.max(MIN_GROWTH, arrived / GROWTH_DIVISOR);
        boolean wasIdle = !hasRejected && arrived == 0 && backlog == 0;
        previousBacklog = backlog;
        expired = 0;
        boolean contradicts = overloaded ? !hasRejected : hasRejected || hasGrown;
        periods = contradicts ? periods + 1 : 0;
        if (overloaded ? periods == PERIODS_TO_END || wasIdle : hasGrownForLong(now)) {
            overloaded = !overloaded;
            periods = 0;
        }
        if (periods == 0) {
            periodsStartedAt = now;
        }
        return overloaded;
    }

    private boolean hasGrownForLong(long now) {
        return periods >= MIN_PERIODS_TO_BEGIN && now - periodsStartedAt >= NANOS_TO_BEGIN;
    }

    /** Returns true if there is overload, or if the backlog has already grown for a second. */
    boolean suspectsOverload() {
        return overloaded || periods >= PERIODS_TO_SUSPECT;
    }

    /** Begins the first period after a pause in the evaluation. */
    void resume(int backlog, long now) {
        periodsStartedAt = now;
        previousBacklog = backlog;
    }

    /** Returns true if the evaluation can pause while there is no backlog. */
    boolean isCalm() {
        return !overloaded && periods == 0;
    }
}
