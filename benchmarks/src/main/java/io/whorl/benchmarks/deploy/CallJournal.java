package io.whorl.benchmarks.deploy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Collects the outcomes that all processes of a deployment print, and finds the writes that are lost. Thread-safe. */
final class CallJournal {
    private final Queue<String> keys = new ConcurrentLinkedQueue<>();
    private final Map<String, Long> numbers = new ConcurrentHashMap<>();
    private final Queue<Long> commits = new ConcurrentLinkedQueue<>();
    private final Queue<String> losses = new ConcurrentLinkedQueue<>();
    private final Queue<FailedCall> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong succeeded = new AtomicLong();

    /** The times are those of the machine's wall clock, in milliseconds. */
    record FailedCall(long begunAt, long endedAt, String description) {}

    void record(String line) {
        String[] words = line.split(" ", 4);
        switch (words[0]) {
            case "put" -> keys.add(words[1]);
            case "update" -> checkUpdate(words[1], numbers.put(words[1], Long.valueOf(words[2])), words[2]);
            case "transact" -> commits.add(Long.valueOf(words[1]));
            case "lock" -> {}
            case "failed" -> {
                failures.add(new FailedCall(Long.parseLong(words[1]), Long.parseLong(words[2]), words[3]));
                return;
            }
            default -> {
                return; // The JVM prints to the same stream.
            }
        }
        succeeded.incrementAndGet();
    }

    long succeeded() {
        return succeeded.get();
    }

    List<FailedCall> failures() {
        return List.copyOf(failures);
    }

    /** Reads back through a process what was acknowledged so far, and describes what is missing. */
    List<String> findLosses(InstanceProcess reader) throws IOException, InterruptedException {
        for (String key : List.copyOf(keys)) {
            if (!Boolean.parseBoolean(reader.execute("contains " + key))) {
                losses.add("the key " + key + " is missing");
            }
        }
        for (Map.Entry<String, Long> number : Map.copyOf(numbers).entrySet()) {
            checkUpdate(number.getKey(), number.getValue(), reader.execute("update " + number.getKey()));
        }
        List<Long> results = List.copyOf(commits);
        long last = Long.parseLong(reader.execute("transact"));
        if (Set.copyOf(results).size() < results.size()
                || results.stream().anyMatch(result -> result < 0 || result >= last)) {
            losses.add("a transaction was lost, or applied in part");
        }
        return List.copyOf(losses);
    }

    private void checkUpdate(String key, Long before, String result) {
        if (before != null && Long.parseLong(result) <= before) {
            losses.add("an update of " + key + " returned " + result + " after " + before);
        }
    }
}
