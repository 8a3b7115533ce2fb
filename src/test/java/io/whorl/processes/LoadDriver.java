package io.whorl.processes;

import static io.whorl.support.Waits.await;

import io.whorl.history.HistoryEntry;
import io.whorl.history.HistoryEntry.Outcome;
import io.whorl.support.LoadPacer;
import io.whorl.support.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Runs clients on test threads against a cluster of processes, and collects their history. */
final class LoadDriver {
    private static final int MAX_CONCURRENT_READS = 200;
    private static final long THROTTLE_PAUSE_NANOS = 100_000_000;

    /** The requests that follow a wait for progress at full speed, so that the next fault meets some in flight. */
    private static final int FAST_REQUESTS = 500;

    private final RequestTargets cluster;
    private final Queue<HistoryEntry> history = new ConcurrentLinkedQueue<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final List<Thread> threads = new ArrayList<>();
    private final LoadPacer pacer = new LoadPacer(Duration.ofMillis(40));
    private volatile boolean stopped;
    private volatile boolean throttled;

    LoadDriver(RequestTargets cluster) {
        this.cluster = cluster;
    }

    /** Starts the clients. {@code name} is the prefix of their names, and must be unique within a history. */
    void start(String name, int clients, SplittableRandom random) {
        for (int i = 0; i < clients; i++) {
            RecordingClient client = new RecordingClient(name + i, i, cluster, random.split(), this::record);
            Thread thread = new Thread(() -> run(client), "client " + i);
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
    }

    private void run(RecordingClient client) {
        try {
            client.run(() -> stopped);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception | AssertionError e) {
            failure.compareAndSet(null, e);
        }
    }

    private void record(HistoryEntry operation) {
        history.add(operation);
        if (operation.outcome() == Outcome.ACKNOWLEDGED) {
            acknowledged.incrementAndGet();
        }
        if (throttled) {
            LockSupport.parkNanos(THROTTLE_PAUSE_NANOS);
        } else {
            pacer.afterRequest();
        }
    }

    /**
     * Makes the clients pause between requests until the next {@link #awaitProgress}, to leave CPU time for a JVM that
     * is starting.
     */
    void throttle() {
        throttled = true;
    }

    /** Waits until the given number of additional operations have been acknowledged. */
    void awaitProgress(int operations) {
        throttled = false;
        pacer.hurry(operations + FAST_REQUESTS);
        long target = acknowledged.get() + operations;
        await("acknowledged operations").until(() -> acknowledged.get() >= target || failure.get() != null);
        if (failure.get() != null) {
            throw new AssertionError("a client failed", failure.get());
        }
    }

    /** Stops all clients after their current requests. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        if (failure.get() != null) {
            throw new AssertionError("a client failed", failure.get());
        }
    }

    /** Returns the operations recorded so far. */
    List<HistoryEntry> history() {
        return List.copyOf(history);
    }

    /** Returns every key that was read or written so far. */
    Set<String> keys() {
        return history.stream().map(HistoryEntry::key).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Reads each key from one of the nodes, all of which must be ready. */
    static Map<String, Set<String>> read(Set<String> keys, RequestTargets cluster) throws Exception {
        Map<String, Set<String>> values = new TreeMap<>();
        Map<String, CompletableFuture<Optional<String>>> pendingReads = new TreeMap<>();
        long deadline = System.nanoTime() + Waits.LIMIT.toNanos();
        Deque<String> remaining = new ArrayDeque<>(keys);
        for (int next = 0; !remaining.isEmpty(); next++) {
            ChildProcess node = cluster.serving(next % cluster.size()).orElseThrow();
            pendingReads.put(remaining.peek(), node.request("fetch", remaining.remove()));
            if (pendingReads.size() == MAX_CONCURRENT_READS || remaining.isEmpty()) {
                remaining.addAll(collect(pendingReads, values));
                pendingReads.clear();
            }
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("these keys cannot be read although all faults have healed: " + remaining);
            }
        }
        return values;
    }

    /**
     * Collects the responses, and returns the keys to retry. A read can fail because the nodes have not reconnected
     * yet.
     */
    private static Set<String> collect(
            Map<String, CompletableFuture<Optional<String>>> pendingReads, Map<String, Set<String>> values)
            throws Exception {
        Set<String> retries = new TreeSet<>();
        for (Map.Entry<String, CompletableFuture<Optional<String>>> read : pendingReads.entrySet()) {
            String[] words = read.getValue()
                    .get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)
                    .orElseThrow(() -> new AssertionError("the process exited during the read of " + read.getKey()))
                    .split(" ");
            if (words[0].equals("ok")) {
                values.put(read.getKey(), new TreeSet<>(List.of(words).subList(2, words.length)));
            } else {
                retries.add(read.getKey());
            }
        }
        return retries;
    }
}
