package io.whorl.core.replica;

import io.whorl.core.version.Dot;
import java.util.Collection;
import java.util.TreeMap;
import java.util.TreeSet;

/** A reference replica that ignores space: it stores the values and the complete set of known dots for each key. */
final class NaiveReplica {
    final TreeSet<Dot> seen = new TreeSet<>();

    /** The dots that streams have reported for keys that were absent on both sides. Reads do not see them. */
    final TreeMap<String, TreeSet<Dot>> absentKeyDots = new TreeMap<>();

    private final TreeMap<String, NaiveRecord> entries = new TreeMap<>();

    /** A key's values, and the dots of all writes whose effect they reflect. */
    record NaiveRecord(TreeMap<Dot, String> values, TreeSet<Dot> known) {
        NaiveRecord() {
            this(new TreeMap<>(), new TreeSet<>());
        }

        NaiveRecord copy() {
            return new NaiveRecord(new TreeMap<>(values), new TreeSet<>(known));
        }

        /** A value survives if both sides have it, or if the side that lacks it has not seen its dot. */
        void join(NaiveRecord other) {
            values.keySet().removeIf(dot -> !other.values.containsKey(dot) && other.known.contains(dot));
            other.values.forEach((dot, value) -> {
                if (!known.contains(dot)) {
                    values.put(dot, value);
                }
            });
            known.addAll(other.known);
        }
    }

    NaiveRecord entry(String key) {
        return entries.computeIfAbsent(key, k -> new NaiveRecord());
    }

    /** Adds the dots that streams have reported for an absent key to its record. */
    void learnAbsentKeyDots(String key) {
        entry(key).known.addAll(absentKeyDots.getOrDefault(key, new TreeSet<>()));
    }

    void write(String key, Collection<Dot> context, Dot dot, String value) {
        NaiveRecord entry = entry(key);
        entry.values.keySet().removeAll(context);
        entry.known.addAll(context);
        entry.known.add(dot);
        if (value != null) {
            entry.values.put(dot, value);
        }
        seen.add(dot);
    }

    void receive(String key, NaiveRecord other, Collection<Dot> announced) {
        learnAbsentKeyDots(key);
        entry(key).join(other);
        seen.addAll(announced);
        seen.addAll(other.values.keySet());
    }

    NaiveReplica copy() {
        NaiveReplica copy = new NaiveReplica();
        copy.seen.addAll(seen);
        entries.forEach((key, entry) -> copy.entries.put(key, entry.copy()));
        absentKeyDots.forEach((key, dots) -> copy.absentKeyDots.put(key, new TreeSet<>(dots)));
        return copy;
    }
}
