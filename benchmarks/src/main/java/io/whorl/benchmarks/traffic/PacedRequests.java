package io.whorl.benchmarks.traffic;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Four threads that send single-key requests at a fixed rate; a fifth of the requests are puts. A thread waits for each
 * response and does not make up for lost time, so a slow cluster lowers the rate that the summary reports.
 */
public final class PacedRequests implements AutoCloseable {
    /** The number of threads, and so the smallest number of keys that they can write. */
    public static final int THREADS = 4;

    private static final int REQUESTS_PER_PUT = 5;
    private static final int MAX_PRINTED_FAILURES = 10;
    private static final double NANOS_PER_MILLI = 1e6;

    private final AuditedBucket bucket;
    private final int firstWritableKey;
    private final long intervalNanos;
    private final Histogram latencies = new SynchronizedHistogram(3);
    private final AtomicLong failed = new AtomicLong();
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private volatile boolean stopped;

    /**
     * Starts the threads.
     *
     * @param firstWritableKey the keys below this number are only read, so that the caller may write them
     * @param perSecond the rate of all threads together
     */
    public PacedRequests(AuditedBucket bucket, int firstWritableKey, int perSecond) {
        this.bucket = bucket;
        this.firstWritableKey = firstWritableKey;
        this.intervalNanos = THREADS * 1_000_000_000L / perSecond;
        for (int i = 0; i < THREADS; i++) {
            int thread = i;
            callers.add(CompletableFuture.runAsync(
                    () -> sendRequests(thread), task -> new Thread(task, "paced-requests-" + thread).start()));
        }
    }

    private void sendRequests(int thread) {
        long dueNanos = startNanos + thread * intervalNanos / THREADS;
        while (!stopped) {
            long beforeNanos = System.nanoTime();
            if (beforeNanos < dueNanos) {
                LockSupport.parkNanos(dueNanos - beforeNanos);
                continue;
            }
            sendRequest(thread);
            long afterNanos = System.nanoTime();
            latencies.recordValue(afterNanos - beforeNanos);
            dueNanos = Math.max(dueNanos + intervalNanos, afterNanos);
        }
    }

    private void sendRequest(int thread) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        try {
            if (random.nextInt(REQUESTS_PER_PUT) == 0) {
                int keysPerThread = (bucket.keys() - firstWritableKey) / THREADS;
                bucket.put(firstWritableKey + thread * keysPerThread + random.nextInt(keysPerThread));
            } else if (!bucket.get(random.nextInt(bucket.keys()))) {
                onFailure("a get did not find its key");
            }
        } catch (RuntimeException e) {
            onFailure(e.toString());
        }
    }

    private void onFailure(String reason) {
        if (failed.incrementAndGet() <= MAX_PRINTED_FAILURES) {
            System.err.println("failed request: " + reason);
        }
    }

    /** Stops the threads, and returns what they have measured. */
    public RequestSummary stop() {
        close();
        return new RequestSummary(
                latencies.getTotalCount(),
                failed.get(),
                (System.nanoTime() - startNanos) / 1e9,
                latencies.getValueAtPercentile(50) / NANOS_PER_MILLI,
                latencies.getValueAtPercentile(99) / NANOS_PER_MILLI,
                latencies.getMaxValue() / NANOS_PER_MILLI);
    }

    /** Stops the threads, and waits for their last requests. */
    @Override
    public void close() {
        stopped = true;
        callers.forEach(CompletableFuture::join);
    }
}
