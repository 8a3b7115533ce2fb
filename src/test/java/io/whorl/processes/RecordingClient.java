package io.whorl.processes;

import io.whorl.history.HistoryEntry;
import io.whorl.history.HistoryEntry.Action;
import io.whorl.history.HistoryEntry.CoordinatorValues;
import io.whorl.history.HistoryEntry.Outcome;
import io.whorl.history.HistoryEntry.Read;
import io.whorl.history.HistoryEntry.ReplacedValues;
import io.whorl.history.HistoryEntry.SeenValues;
import io.whorl.history.HistoryEntry.Write;
import io.whorl.support.Waits;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends sequential reads and writes to any available node, and records each request and its outcome in a history.
 *
 * <p>All clients write the {@code shared} keys, always with a context from their own read, which is sometimes stale.
 * The {@code any} keys are written without a context. Each {@code own} key is written once.
 */
final class RecordingClient {
    private static final int SHARED_KEYS = 150;
    private static final int ANY_KEYS = 30;

    private static final long POLL_INTERVAL_NANOS = 1_000_000;

    /**
     * The values of a key that this client has seen, and their context, from a read or from a write that followed a
     * read.
     */
    private record KnownKeyState(Set<String> values, String context) {}

    private final String name;
    private final RequestTargets cluster;
    private final SplittableRandom random;
    private final Consumer<HistoryEntry> history;
    private final Map<String, KnownKeyState> known = new LinkedHashMap<>();
    private final int homeNode;
    private long count;

    RecordingClient(
            String name, int number, RequestTargets cluster, SplittableRandom random, Consumer<HistoryEntry> history) {
        this.name = name;
        this.homeNode = number % cluster.size();
        this.cluster = cluster;
        this.random = random;
        this.history = history;
    }

    /** Sends requests until {@code stopped} returns true. */
    void run(BooleanSupplier stopped) throws InterruptedException, ExecutionException, TimeoutException {
        while (!stopped.getAsBoolean()) {
            // Prefers the home node whenever it is available. Otherwise all clients would end up on one node and stall
            // with it.
            Optional<ChildProcess> node =
                    cluster.serving(homeNode).or(() -> cluster.serving(random.nextInt(cluster.size())));
            if (node.isPresent()) {
                sendRandomRequest(node.get());
            } else {
                LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            }
        }
    }

    private void sendRandomRequest(ChildProcess node)
            throws InterruptedException, ExecutionException, TimeoutException {
        int choice = random.nextInt(100);
        String shared = "shared-" + random.nextInt(SHARED_KEYS);
        String any = "any-" + random.nextInt(ANY_KEYS);
        if (choice < 30) {
            read(node, shared);
        } else if (choice < 60) {
            writeWithContext(node, shared, nextValue());
        } else if (choice < 75) {
            writeWithContext(node, shared, null);
        } else if (choice < 80) {
            read(node, any);
        } else if (choice < 85) {
            write(node, any, nextValue(), new CoordinatorValues(), "-");
        } else if (choice < 87) {
            write(node, any, null, new CoordinatorValues(), "-");
        } else {
            write(node, "own-" + name + "-" + count, nextValue(), new CoordinatorValues(), "-");
        }
    }

    private String nextValue() {
        return name + "-" + count++;
    }

    private void read(ChildProcess node, String key) throws InterruptedException, ExecutionException, TimeoutException {
        long startNanos = System.nanoTime();
        String[] words = request(node, "fetch", key);
        Outcome outcome = outcome(words);
        List<String> values =
                outcome == Outcome.ACKNOWLEDGED ? Arrays.asList(words).subList(2, words.length) : List.of();
        record(key, startNanos, outcome, new Read(values));
        if (outcome == Outcome.ACKNOWLEDGED) {
            known.put(key, new KnownKeyState(Set.copyOf(values), words[1]));
        }
    }

    private void writeWithContext(ChildProcess node, String key, String value)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!known.containsKey(key)) {
            read(node, key);
        }
        KnownKeyState state = known.get(key);
        if (state == null) {
            return;
        }
        String[] words = write(node, key, value, new SeenValues(state.values()), state.context());
        int choice = random.nextInt(4);
        if (choice == 0 && outcome(words) == Outcome.ACKNOWLEDGED) {
            Set<String> seen = new TreeSet<>(state.values());
            if (value != null) {
                seen.add(value);
            }
            known.put(key, new KnownKeyState(seen, words[1])); // the next write continues from this one
        } else if (choice != 1) {
            known.remove(key); // for choice 1, the next write reuses the stale context and creates siblings
        }
    }

    private String[] write(ChildProcess node, String key, String value, ReplacedValues replaced, String context)
            throws InterruptedException, ExecutionException, TimeoutException {
        long startNanos = System.nanoTime();
        String[] words =
                value == null ? request(node, "delete", key, context) : request(node, "put", key, value, context);
        record(key, startNanos, outcome(words), new Write(value, replaced));
        return words;
    }

    private static String[] request(ChildProcess node, String command, String... words)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Optional<String>> response = node.request(command, words);
        return response.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)
                .orElse("UNKNOWN killed")
                .split(" ");
    }

    private static Outcome outcome(String[] words) {
        return words[0].equals("ok") ? Outcome.ACKNOWLEDGED : Outcome.valueOf(words[0]);
    }

    private void record(String key, long startNanos, Outcome outcome, Action action) {
        long endNanos = outcome == Outcome.UNKNOWN ? HistoryEntry.NEVER : System.nanoTime();
        history.accept(new HistoryEntry(name, key, startNanos, endNanos, outcome, action));
    }
}
