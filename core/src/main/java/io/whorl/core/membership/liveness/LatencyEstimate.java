package io.whorl.core.membership.liveness;

/**
 * An estimate of a node's response time: a moving mean and a moving deviation, in nanoseconds (RFC 6298, section 2).
 *
 * @param mean the mean of the samples, in which the newest sample has a weight of 1/8
 * @param deviation the deviation of the samples from the mean, in which the newest sample has a weight of 1/4
 */
record LatencyEstimate(long mean, long deviation) {
    private static final long GRANULARITY_NANOS = 1_000_000;

    /** Returns the estimate after the first sample. */
    static LatencyEstimate first(long sample) {
        return new LatencyEstimate(sample, sample / 2);
    }

    /** Returns the estimate after one more sample. */
    LatencyEstimate withSample(long sample) {
        long error = Math.abs(mean - sample);
        return new LatencyEstimate(mean + (sample - mean) / 8, deviation + (error - deviation) / 4);
    }

    /**
     * Returns the time after which a response is late: the mean plus four deviations, and at least the mean plus one
     * millisecond.
     */
    long timeoutNanos() {
        return mean + Math.max(GRANULARITY_NANOS, 4 * deviation);
    }
}
