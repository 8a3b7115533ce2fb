package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.testkit.simulation.threads.SimulatedPlatform;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The external system to which all consumers of a group write. It has no fencing, so the last write of a key wins. */
final class GroupSink {
    private final Map<String, SinkEntry> entries = new HashMap<>();
    private long writes;

    /** @param wasOvertaken whether another call wrote the key while the call of this write was in progress */
    private record SinkEntry(List<String> values, long sequence, SimulatedPlatform writer, boolean wasOvertaken) {}

    /** Returns the mark that a call passes to {@link #write}. */
    long beginCall() {
        return writes;
    }

    void write(String key, List<String> values, long callBegan, SimulatedPlatform writer) {
        SinkEntry before = entries.get(key);
        boolean wasOvertaken = before != null && before.sequence() > callBegan;
        entries.put(key, new SinkEntry(values.stream().sorted().toList(), ++writes, writer, wasOvertaken));
    }

    /** Returns the values of a key, sorted. */
    List<String> values(String key) {
        return entries.containsKey(key) ? entries.get(key).values() : List.of();
    }

    /** Returns true if the last write of a key was late, and its process has died, perhaps before it could report that. */
    boolean hasLateWriteOfDeadProcess(String key) {
        SinkEntry entry = entries.get(key);
        return entry != null && entry.wasOvertaken() && !entry.writer().isAlive();
    }
}
