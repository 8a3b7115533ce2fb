package io.whorl.benchmarks.overload;

import io.whorl.api.AsyncBucket;
import io.whorl.api.Bucket;
import io.whorl.api.OverloadedException;
import io.whorl.api.RequestTimedOutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Generates equal numbers of reads and writes of random keys, and sends them to the handles round-robin. It uses a few
 * threads and asynchronous requests to stay cheap, because it shares the CPU with the nodes that it measures.
 */
final class OverloadGenerator {
    static final int KEYS = 100_000;
    private static final int VALUE_BYTES = 100;
    private static final int THREADS = 2;

    /** Waking a thread costs as much as several rejections, so a thread sends what is due in a millisecond at once. */
    private static final long MIN_SLEEP_NANOS = 1_000_000;

    private static final int REQUESTS_PER_SAMPLE = 64;
    private static final long SAMPLE_PREFIX = 1L << 62;

    private final List<AsyncBucket<byte[], byte[]>> buckets = new ArrayList<>();
    private final byte[] value = new byte[VALUE_BYTES];
    private final PutAudit audit = new PutAudit();
    private final AtomicLong sampled = new AtomicLong();

    OverloadGenerator(List<Bucket<byte[], byte[]>> handles) {
        handles.forEach(handle -> buckets.add(handle.async()));
        new SplittableRandom(1).nextBytes(value);
    }

    PutAudit audit() {
        return audit;
    }

    /** Writes every key once. */
    void loadKeys() {
        Semaphore permits = new Semaphore(256);
        for (int i = 0; i < KEYS; i++) {
            permits.acquireUninterruptibly();
            buckets.get(i % buckets.size()).put(key(0, i), value).whenComplete((result, failure) -> permits.release());
        }
        permits.acquireUninterruptibly(256);
    }

    /** Runs a closed loop with a fixed number of requests in flight, and returns the successful requests per second. */
    double runClosedLoop(int inFlight, int seconds) {
        AtomicLong succeeded = new AtomicLong();
        long startNanos = System.nanoTime();
        long deadlineNanos = startNanos + seconds * 1_000_000_000L;
        runOnThreads(thread -> {
            Semaphore permits = new Semaphore(inFlight / THREADS);
            SplittableRandom random = new SplittableRandom(thread);
            for (int i = 0; System.nanoTime() - deadlineNanos < 0; i++) {
                permits.acquireUninterruptibly();
                request(i, random).whenComplete((result, failure) -> {
                    permits.release();
                    if (failure == null) {
                        succeeded.incrementAndGet();
                    }
                });
            }
            permits.acquireUninterruptibly(inFlight / THREADS);
        });
        return succeeded.get() * 1e9 / (System.nanoTime() - startNanos);
    }

    /**
     * Runs an open loop: sends each request of the phase at its scheduled time, or as soon as possible afterwards.
     * Waits until all requests have completed.
     */
    void runOpenLoop(OverloadPhase phase) {
        AtomicInteger sent = new AtomicInteger();
        AtomicInteger completed = new AtomicInteger();
        long requests = phase.schedule().requestsWithin(phase.seconds());
        runOnThreads(thread -> {
            SplittableRandom random = new SplittableRandom(thread);
            for (long i = thread; i < requests; i += THREADS) {
                long due = phase.schedule().sendTime(i);
                for (long remainingNanos = due - System.nanoTime();
                        remainingNanos > 0;
                        remainingNanos = due - System.nanoTime()) {
                    LockSupport.parkNanos(Math.max(remainingNanos, MIN_SLEEP_NANOS));
                }
                phase.at(due).recordOffered();
                sent.incrementAndGet();
                long now = System.nanoTime();
                // whenComplete would create a second exception for each rejection.
                request(i, random).handle((result, failure) -> {
                    recordOutcome(phase, due, now, failure);
                    return completed.incrementAndGet();
                });
            }
        });
        while (completed.get() < sent.get()) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Sends puts all at once through the first handle, and returns how many succeed. */
    int runBurst(int requests) {
        List<CompletableFuture<Boolean>> outcomes = new ArrayList<>();
        for (int i = 0; i < requests; i++) {
            outcomes.add(buckets.get(0).put(key(0, i), value).handle((result, failure) -> failure == null));
        }
        return (int) outcomes.stream().filter(CompletableFuture::join).count();
    }

    private static void recordOutcome(OverloadPhase phase, long due, long sentNanos, Throwable failure) {
        long now = System.nanoTime();
        OutcomeStats outcomes = phase.at(now);
        if (failure == null) {
            outcomes.recordSuccess(now - due);
        } else if (failure instanceof OverloadedException) {
            outcomes.recordRejection(now - sentNanos);
        } else if (failure instanceof RequestTimedOutException) {
            outcomes.recordTimeout();
        } else {
            outcomes.recordFailure();
        }
    }

    private CompletableFuture<?> request(long number, SplittableRandom random) {
        AsyncBucket<byte[], byte[]> bucket = buckets.get((int) (number % buckets.size()));
        if (random.nextInt(REQUESTS_PER_SAMPLE) == 0) {
            byte[] key = key(SAMPLE_PREFIX, sampled.incrementAndGet());
            CompletableFuture<?> put = bucket.put(key, value);
            put.whenComplete((result, failure) -> audit.record(key, failure));
            return put;
        }
        byte[] key = key(0, random.nextInt(KEYS));
        return random.nextBoolean() ? bucket.put(key, value) : bucket.get(key);
    }

    private static byte[] key(long prefix, long number) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(prefix)
                .putLong(number)
                .array();
    }

    private interface LoadThreadTask {
        void run(int thread);
    }

    private static void runOnThreads(LoadThreadTask task) {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            int number = i;
            Thread thread = new Thread(() -> task.run(number), "load-" + i);
            threads.add(thread);
            thread.start();
        }
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while generating load", e);
        }
    }
}
