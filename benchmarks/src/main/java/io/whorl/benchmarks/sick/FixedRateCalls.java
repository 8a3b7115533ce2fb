package io.whorl.benchmarks.sick;

import io.whorl.benchmarks.sidebyside.report.Statistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Makes several kinds of calls in turn, at a fixed rate and on random keys. Each call has its own thread, and its latency
 * counts from when it was due, so a stall hides no waiting.
 *
 * @param <K> identifies a kind of call
 */
public final class FixedRateCalls<K> {
    /** A call receives a key from 0 to this number, exclusive. */
    public static final int KEYS = 2_000;

    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "caller");
        thread.setDaemon(true);
        return thread;
    });
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<List<CompletableFuture<TimedCall<K>>>> begun;
    private volatile boolean isStopped;

    /**
     * A call that has ended.
     *
     * @param dueMillis counts from the start of the load
     */
    public record TimedCall<K>(K kind, double dueMillis, double millis, boolean hasFailed) {}

    /** Starts the load, with the given number of calls of each kind per second. */
    public FixedRateCalls(Map<K, IntConsumer> calls, int perSecond) {
        long stepNanos = 1_000_000_000L / perSecond / calls.size();
        begun = CompletableFuture.supplyAsync(() -> pace(List.copyOf(calls.entrySet()), stepNanos), threads);
    }

    private List<CompletableFuture<TimedCall<K>>> pace(List<Map.Entry<K, IntConsumer>> calls, long stepNanos) {
        List<CompletableFuture<TimedCall<K>>> all = new ArrayList<>();
        while (!isStopped) {
            long due = startNanos + all.size() * stepNanos;
            while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            Map.Entry<K, IntConsumer> call = calls.get(all.size() % calls.size());
            all.add(CompletableFuture.supplyAsync(() -> time(call.getKey(), call.getValue(), due), threads));
        }
        return all;
    }

    private TimedCall<K> time(K kind, IntConsumer call, long due) {
        double dueMillis = (due - startNanos) / 1e6;
        boolean hasFailed = false;
        try {
            call.accept(ThreadLocalRandom.current().nextInt(KEYS));
        } catch (RuntimeException e) {
            hasFailed = true;
            System.err.printf(Locale.ROOT, "  %s, due at %.0f ms: %s%n", kind, dueMillis, e);
        }
        return new TimedCall<>(kind, dueMillis, (System.nanoTime() - due) / 1e6, hasFailed);
    }

    /** Stops the load, and waits for the calls in flight. */
    public List<TimedCall<K>> stop() {
        isStopped = true;
        List<TimedCall<K>> calls =
                begun.join().stream().map(CompletableFuture::join).toList();
        threads.shutdown();
        return calls;
    }

    /** Returns the 99th percentile of the latency of the matching calls, including those that failed. */
    public static <K> double p99Millis(List<TimedCall<K>> calls, Predicate<K> filter) {
        List<Double> millis = calls.stream()
                .filter(call -> filter.test(call.kind))
                .map(TimedCall::millis)
                .toList();
        return Statistics.quantile(millis, 0.99).orElse(Double.NaN);
    }
}
