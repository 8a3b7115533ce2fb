package io.whorl.testkit.simulation.product.scenarios;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The writes that callers have begun, against which the states that followers see are judged. Every write has the context
 * of a read, so it is known which values it replaces. A state is the list of a key's siblings.
 */
final class FollowedWrites {
    /** A put, or a delete if the value is null. Times are those of the world. */
    static final class Write {
        final String key;
        final String value;
        final long begunAt;

        /** The handle that has sent the write. */
        final Object handle;

        long acknowledgedAt = Long.MAX_VALUE;

        /** The values that the writer had read, and all that those had replaced. */
        private final Set<String> replaced = new HashSet<>();

        /** The part of {@link #replaced} that the put of a client has replaced. */
        private final Set<String> unverified = new HashSet<>();

        private Write(String key, String value, long begunAt, Object handle) {
            this.key = key;
            this.value = value;
            this.begunAt = begunAt;
            this.handle = handle;
        }

        @Override
        public String toString() {
            return (value == null ? "a delete" : "the put of " + value) + " that was acknowledged at " + acknowledgedAt
                    + " ns";
        }
    }

    private final Map<String, List<Write>> byKey = new HashMap<>();
    private final Map<String, Write> byValue = new HashMap<>();

    /** The values that some write, successful or not, was meant to replace. */
    private final Set<String> targeted = new HashSet<>();

    Write begin(String key, String value, Collection<String> read, long now, Object handle, boolean byClient) {
        Write write = new Write(key, value, now, handle);
        for (String earlier : read) {
            write.replaced.add(earlier);
            write.replaced.addAll(byValue.get(earlier).replaced);
            write.unverified.addAll(byValue.get(earlier).unverified);
        }
        if (byClient && value != null) {
            write.unverified.addAll(write.replaced);
        }
        targeted.addAll(read);
        byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(write);
        if (value != null) {
            byValue.put(value, write);
        }
        return write;
    }

    /**
     * Takes note of a state that a replica has had. A coordinator reduces the context of a client's put to what it can
     * verify, so a value that the client has read may remain. That has happened if one state has both values.
     */
    void observe(String key, List<String> state) {
        List<String> remained = state.stream()
                .flatMap(value -> byValue.get(value).unverified.stream())
                .filter(state::contains)
                .toList();
        for (Write write : byKey.getOrDefault(key, List.of())) {
            remained.stream().filter(write.unverified::remove).forEach(write.replaced::remove);
        }
    }

    boolean isWrittenTo(String key, String value) {
        return byValue.containsKey(value) && byValue.get(value).key.equals(key);
    }

    long begunAt(String value) {
        return byValue.get(value).begunAt;
    }

    boolean isTargeted(String value) {
        return targeted.contains(value);
    }

    /** Returns the values that can never be in a later state than the given value. */
    Set<String> replacedBy(String value) {
        return byValue.get(value).replaced;
    }

    /** Returns one of the required writes that a state of their key has not seen, if there is one. */
    Optional<Write> unseenBy(String key, List<String> state, Predicate<Write> required) {
        return byKey.getOrDefault(key, List.of()).stream()
                .filter(required)
                .filter(write -> state.stream().anyMatch(write.replaced::contains) || lacksValueOf(write, state))
                .findFirst();
    }

    private boolean lacksValueOf(Write write, List<String> state) {
        return write.value != null
                && !state.contains(write.value)
                && !isTargeted(write.value)
                && !FollowedValues.expires(write.value);
    }
}
