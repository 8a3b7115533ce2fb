package io.whorl.testkit.simulation.product.scenarios;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** What the subscriber of a stream has built from its events. A stream reports no expiries, so expiring values are left out. */
final class StreamCopy {
    private final FollowedWrites writes;
    private final Map<String, List<String>> states = new HashMap<>();

    /** The keys that a {@code Missed} has concerned since their latest state. They may have lost values. */
    private final Set<String> doubtful = new HashSet<>();

    /** The values that this subscription has received, by key. A {@code Missed} resets that knowledge. */
    private final Map<String, Set<String>> received = new HashMap<>();

    StreamCopy(FollowedWrites writes) {
        this.writes = writes;
    }

    /** Returns what the subscriber stores together with a token. */
    StreamCopy checkpoint() {
        StreamCopy copy = new StreamCopy(writes);
        copy.states.putAll(states);
        copy.doubtful.addAll(doubtful);
        return copy;
    }

    /** Applies a state, and describes how it goes back, if it does (C3). */
    Optional<String> onChanged(String key, List<String> values) {
        List<String> state = lasting(values);
        List<String> before = states.put(key, state);
        doubtful.remove(key);
        boolean isFirst = !received.containsKey(key);
        Set<String> earlier = received.computeIfAbsent(key, first -> new HashSet<>());
        Predicate<String> isGone =
                value -> earlier.contains(value) && !FollowedValues.expires(value) && !before.contains(value)
                        || earlier.stream()
                                .anyMatch(other -> writes.replacedBy(other).contains(value));
        if (!isFirst
                && (values.stream().anyMatch(isGone)
                        || !before.stream().allMatch(value -> state.contains(value) || writes.isTargeted(value)))) {
            return Optional.of("received " + values + " for key " + key + " after " + before);
        }
        earlier.addAll(values);
        return Optional.empty();
    }

    void onMissed(Predicate<String> concerns) {
        states.keySet().stream().filter(concerns).forEach(doubtful::add);
        received.keySet().removeIf(concerns);
    }

    boolean has(String key) {
        return states.containsKey(key);
    }

    /**
     * Compares a key with the bucket (C1). Even after a {@code Missed}, the subscriber must have every value that was
     * written since it began.
     */
    Optional<String> differenceFrom(String key, List<String> stored, long begunAt) {
        List<String> state = states.getOrDefault(key, List.of());
        boolean matches = has(key) && !doubtful.contains(key)
                ? state.equals(lasting(stored))
                : lasting(stored).stream().allMatch(value -> state.contains(value) || writes.begunAt(value) < begunAt);
        return matches
                ? Optional.empty()
                : Optional.of("has " + state + (doubtful.contains(key) ? " and a Missed" : ""));
    }

    private static List<String> lasting(List<String> values) {
        return values.stream()
                .filter(value -> !FollowedValues.expires(value))
                .sorted()
                .toList();
    }
}
