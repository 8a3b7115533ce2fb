package io.whorl.benchmarks.traffic;

import java.util.Locale;

/**
 * The outcome of {@link PacedRequests}. The latencies include those of failed requests.
 *
 * @param requests the number of requests
 * @param failed the number of requests that threw an exception or did not find their key
 * @param seconds the duration of the measurement
 * @param p50Millis the median latency
 * @param p99Millis the 99th percentile of the latency
 * @param maxMillis the highest latency
 */
public record RequestSummary(
        long requests, long failed, double seconds, double p50Millis, double p99Millis, double maxMillis) {

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%,d requests (%.0f/s), %,d failed; p50 %.2f ms, p99 %.1f ms, max %.0f ms",
                requests,
                requests / seconds,
                failed,
                p50Millis,
                p99Millis,
                maxMillis);
    }
}
