package io.whorl.core.node.admission;

import io.whorl.core.config.AdmissionLimits;
import java.util.ArrayDeque;

/**
 * Models a lane that executes requests one by one with a fixed service time, behind an {@link AdaptiveLimit}. Time is
 * simulated.
 */
final class LaneModel {
    private final long perRequest;
    private final ArrayDeque<Long> waiting = new ArrayDeque<>();
    private AdaptiveLimit limit;
    private long now;
    private long freeAt;
    private long intervalEnd;
    private long started;
    private long waited;
    private long completed;
    private long totalLatency;
    private boolean reached;
    private long idle;
    private long maxLatency;
    private int rejected;

    LaneModel(AdmissionLimits limits, long perRequest) {
        this.limit = AdaptiveLimit.initial(limits);
        this.perRequest = perRequest;
        this.intervalEnd = limits.intervalNanos();
    }

    /** Resets the statistics, and offers evenly spaced requests at the given multiple of the lane's capacity. */
    void offer(double load, int requests) {
        idle = 0;
        maxLatency = 0;
        rejected = 0;
        long gap = Math.max(1, (long) (perRequest / load));
        for (int i = 0; i < requests; i++) {
            now += gap;
            work();
            submit();
        }
    }

    /**
     * Resets the statistics, and keeps {@code inFlight} requests in flight until {@code requests} have been submitted.
     */
    void keepInFlight(int inFlight, int requests) {
        idle = 0;
        maxLatency = 0;
        rejected = 0;
        for (int i = 0; i < requests; i++) {
            while (waiting.size() >= inFlight) {
                now += perRequest;
                work();
            }
            submit();
        }
    }

    private void submit() {
        if (waiting.size() >= limit.requests()) {
            rejected++;
            reached = true;
        } else {
            waiting.add(now);
        }
    }

    private void work() {
        while (!waiting.isEmpty()) {
            long start = Math.max(freeAt, waiting.peek());
            if (start + perRequest > now) {
                return;
            }
            idle += start - freeAt;
            long submittedAt = waiting.remove();
            freeAt = start + perRequest;
            started++;
            waited += start - submittedAt;
            completed++;
            totalLatency += freeAt - submittedAt;
            maxLatency = Math.max(maxLatency, freeAt - submittedAt);
            if (freeAt >= intervalEnd) {
                AdaptiveLimit.IntervalStats interval =
                        new AdaptiveLimit.IntervalStats(started, waited, completed, totalLatency, reached);
                limit = limit.after(interval);
                intervalEnd = freeAt + limit.nextIntervalNanos(interval);
                started = 0;
                waited = 0;
                completed = 0;
                totalLatency = 0;
                reached = false;
            }
        }
    }

    /** Returns how long the lane was idle. */
    long idleNanos() {
        return idle;
    }

    /** Returns the highest latency of a request. */
    long maxLatencyNanos() {
        return maxLatency;
    }

    /** Returns the number of rejected requests. */
    int rejected() {
        return rejected;
    }
}
