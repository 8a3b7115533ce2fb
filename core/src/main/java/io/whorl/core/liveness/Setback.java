package io.whorl.core.liveness;

/**
 * The time for which requests avoid a peer that has answered a probe late. The time grows with the delay, and doubles with
 * each relapse. Afterwards the peer gets its partitions back one by one, over half of that time.
 *
 * @param delayNanos how long the probe took; 0 if the peer has only just connected
 * @param isStall true if the peer sent nothing at all meanwhile, as in a long pause
 */
record Setback(long delayNanos, boolean isStall, long durationNanos, long endsAt) {

    /** A cold peer has to answer in time for this long. */
    static final long COLD_NANOS = 1_000_000_000L;

    /** After this time, only late probes count against a peer that was cold. */
    static final long MAX_COLD_NANOS = 10_000_000_000L;

    private static final long MIN_NANOS = 500_000_000L;
    private static final long MAX_FIRST_NANOS = 4_000_000_000L;
    private static final int DELAY_FACTOR = 4;

    /** Relapses lengthen a setback by this factor at most. */
    private static final int MAX_RELAPSE_FACTOR = 4;

    private static final int RETURN_STEPS = 8;

    static Setback ofColdStart(long now) {
        return new Setback(0, false, COLD_NANOS, now + COLD_NANOS);
    }

    boolean isCold() {
        return delayNanos == 0;
    }

    /**
     * Returns the setback that holds after a late probe.
     *
     * @param previous may be null
     * @param hadRecovered true if the probe before was answered in time
     */
    static Setback after(Setback previous, boolean hadRecovered, long delayNanos, boolean isStall, long now) {
        long durationNanos = Math.max(MIN_NANOS, Math.min(MAX_FIRST_NANOS, DELAY_FACTOR * delayNanos));
        if (previous != null && hadRecovered) {
            durationNanos =
                    Math.max(durationNanos, Math.min(MAX_RELAPSE_FACTOR * durationNanos, 2 * previous.durationNanos));
        }
        boolean outlastsPrevious = previous == null || now + durationNanos - previous.endsAt > 0;
        return outlastsPrevious ? new Setback(delayNanos, isStall, durationNanos, now + durationNanos) : previous;
    }

    boolean isActive(long now) {
        return now - endsAt < 0;
    }

    /** Returns true if requests for the partition still avoid the peer. */
    boolean covers(int partition, long now) {
        return now - endsAt < durationNanos / 2 * (partition % RETURN_STEPS) / RETURN_STEPS;
    }

    /** Returns true if another late probe would not count as a relapse. */
    boolean isForgotten(long now) {
        return now - endsAt >= durationNanos;
    }
}
