package io.whorl.testkit.simulation.checks;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records the operations on one register, and checks that they are linearizable: each operation appears to take effect
 * at one instant between its call and its return, and versions increase.
 *
 * <p>The check uses Wing and Gong's search (Testing and Verifying Concurrent Objects, 1993) with Lowe's memoization
 * (Testing for Linearizability, 2017). It requires that every written value is unique.
 */
public final class RegisterHistory {
    /** The value of a read that learned only the version, and that the register had a value. */
    static final long UNREAD_VALUE = -1;

    /** The search is abandoned after this many steps. */
    private static final int MAX_STEPS = 200_000;

    private static final long NEVER = Long.MAX_VALUE;
    /** The search represents a set of operations as the bits of a {@code long}, which limits their number. */
    private static final int MAX_OPERATIONS = 60;

    private final List<RecordedRegisterCall> operations = new ArrayList<>();

    /** The kind of operation. */
    public enum RegisterCallType {
        GET,
        PUT_IF_ABSENT,
        REPLACE,
        REMOVE
    }

    /** The outcome of an operation, as its caller knows it. */
    enum RegisterCallOutcome {
        /** The operation may take effect at any time, or never. */
        UNKNOWN,
        /** The operation changed the register. */
        APPLIED,
        /** The operation was a read, or its condition failed. It returned the register's current value. */
        UNCHANGED,
        /** The operation had no effect, and never will. */
        FAILED
    }

    /** The result of the search. */
    public enum Linearizability {
        LINEARIZABLE,
        NOT_LINEARIZABLE,
        /** The search exceeded its step limit. */
        INCONCLUSIVE
    }

    /** A value that the register held, and its version. */
    record ObservedValue(long value, long version) {}

    /** One operation. Its id is also the value that it writes. */
    public static final class RecordedRegisterCall {
        final RegisterCallType kind;
        public final long id;
        final long expected;
        public final long calledAt;
        private long endedAt = NEVER;
        private RegisterCallOutcome outcome = RegisterCallOutcome.UNKNOWN;
        private long value;
        private long version;

        private RecordedRegisterCall(RegisterCallType kind, long id, long expected, long calledAt) {
            this.kind = kind;
            this.id = id;
            this.expected = expected;
            this.calledAt = calledAt;
        }

        public boolean isOpen() {
            return endedAt == NEVER;
        }

        public boolean hasResponse() {
            return outcome == RegisterCallOutcome.UNCHANGED || outcome == RegisterCallOutcome.APPLIED;
        }

        long endedAt() {
            return endedAt;
        }

        long version() {
            return version;
        }

        /** Returns the value and version that the caller received, or empty if it received no value. */
        Optional<ObservedValue> observed() {
            return value == 0 ? Optional.empty() : Optional.of(new ObservedValue(value, version));
        }

        /** Returns true if this is a conditional change that was not applied. */
        boolean isRejected() {
            return outcome == RegisterCallOutcome.UNCHANGED && kind != RegisterCallType.GET;
        }

        /** Returns true if the change was not applied although its condition held. */
        boolean isFalselyRejected() {
            return isRejected()
                    && (kind == RegisterCallType.PUT_IF_ABSENT ? value == 0 : value != 0 && version == expected);
        }

        /** Records that the change was applied with the given version. */
        public void applied(long time, long newVersion) {
            endedAt = time;
            outcome = RegisterCallOutcome.APPLIED;
            value = kind == RegisterCallType.REMOVE ? 0 : id;
            version = newVersion;
        }

        /**
         * Records that the operation returned the given value (0 for none) and version without changing the register.
         */
        public void unchanged(long time, long currentValue, long currentVersion) {
            endedAt = time;
            outcome = RegisterCallOutcome.UNCHANGED;
            value = currentValue;
            version = currentVersion;
        }

        /** Records that the operation failed without any effect. */
        public void failed(long time) {
            endedAt = time;
            outcome = RegisterCallOutcome.FAILED;
        }

        @Override
        public String toString() {
            return kind + " " + id + " (expected " + expected + ") from " + calledAt + " to "
                    + (isOpen() ? "?" : endedAt) + ": " + outcome + " " + value + ", version " + version;
        }
    }

    /**
     * Records the start of an operation.
     *
     * @param id the value that the operation writes; must be unique and not 0
     * @param expected the version that the operation replaces or removes
     * @param now the current time of any monotonic clock
     */
    public RecordedRegisterCall call(RegisterCallType kind, long id, long expected, long now) {
        RecordedRegisterCall operation = new RecordedRegisterCall(kind, id, expected, now);
        operations.add(operation);
        return operation;
    }

    public List<RecordedRegisterCall> operations() {
        return operations;
    }

    public boolean isFull() {
        return operations.size() >= MAX_OPERATIONS;
    }

    public Linearizability check() {
        Map<Long, Long> versions = new HashMap<>();
        List<RecordedRegisterCall> relevant = new ArrayList<>();
        for (RecordedRegisterCall operation : operations) {
            boolean showsValue = operation.value != 0 && operation.value != UNREAD_VALUE;
            Long other = showsValue ? versions.put(operation.value, operation.version) : null;
            if (other != null && other != operation.version || operation.isFalselyRejected()) {
                return Linearizability.NOT_LINEARIZABLE; // one value with two versions, or a false rejection
            }
            if (operation.outcome != RegisterCallOutcome.FAILED
                    && (operation.outcome != RegisterCallOutcome.UNKNOWN || operation.kind != RegisterCallType.GET)) {
                relevant.add(operation);
            }
        }
        return new LinearizationSearch(relevant, versions).run();
    }

    /**
     * The register after the operations in {@code done}: its value (0 for none), its highest version so far, and the
     * latest call time among those operations.
     */
    private record SearchState(long done, long value, long highestVersion, long latest) {}

    private record VisitedState(long done, long value, long highestVersion) {}

    private static final class LinearizationSearch {
        private final List<RecordedRegisterCall> operations;
        private final Map<Long, Long> versions;
        private final Set<VisitedState> visited = new HashSet<>();
        private final Deque<SearchState> stack = new ArrayDeque<>();
        private final long requiredOperations;

        LinearizationSearch(List<RecordedRegisterCall> operations, Map<Long, Long> versions) {
            this.operations = operations;
            this.versions = versions;
            long bits = 0;
            for (int i = 0; i < operations.size(); i++) {
                bits |= operations.get(i).outcome == RegisterCallOutcome.UNKNOWN ? 0 : 1L << i;
            }
            this.requiredOperations = bits;
        }

        Linearizability run() {
            stack.push(new SearchState(0, 0, 0, 0));
            for (int steps = 0; !stack.isEmpty(); steps++) {
                SearchState state = stack.pop();
                if ((state.done & requiredOperations) == requiredOperations) {
                    return Linearizability.LINEARIZABLE;
                }
                if (steps == MAX_STEPS) {
                    return Linearizability.INCONCLUSIVE;
                }
                if (visited.add(new VisitedState(state.done, state.value, state.highestVersion))) {
                    pushNext(state);
                }
            }
            return Linearizability.NOT_LINEARIZABLE;
        }

        private void pushNext(SearchState state) {
            long first = NEVER;
            for (int i = 0; i < operations.size(); i++) {
                if ((requiredOperations & ~state.done & 1L << i) != 0) {
                    first = Math.min(first, operations.get(i).endedAt);
                }
            }
            List<SearchState> successors = new ArrayList<>();
            for (int i = 0; i < operations.size(); i++) {
                RecordedRegisterCall next = operations.get(i);
                if ((state.done & 1L << i) == 0 && next.calledAt < first && next.endedAt > state.latest) {
                    SearchState after = after(state, next, state.done | 1L << i);
                    if (after != null && next.outcome == RegisterCallOutcome.UNCHANGED && next.value != UNREAD_VALUE) {
                        stack.push(after); // ordering a read at once excludes no other order
                        return;
                    } else if (after != null) {
                        successors.add(after);
                    }
                }
            }
            successors.forEach(stack::push);
        }

        /** Returns the state after the operation, or null if the operation cannot be linearized next. */
        private SearchState after(SearchState state, RecordedRegisterCall next, long done) {
            long latest = Math.max(state.latest, next.calledAt);
            if (next.value == UNREAD_VALUE) {
                // If no caller learned the version of the current value, any version that does not go back fits.
                boolean fits = state.value != 0
                        && versions.getOrDefault(state.value, next.version) == next.version
                        && next.version >= state.highestVersion;
                return fits ? new SearchState(done, state.value, next.version, latest) : null;
            }
            if (next.outcome == RegisterCallOutcome.UNCHANGED) {
                return state.value == next.value
                        ? new SearchState(done, state.value, state.highestVersion, latest)
                        : null;
            }
            boolean conditionHolds = next.kind == RegisterCallType.PUT_IF_ABSENT
                    ? state.value == 0
                    : state.value != 0 && versions.getOrDefault(state.value, -1L) == next.expected;
            Long version = next.outcome == RegisterCallOutcome.APPLIED ? (Long) next.version : versions.get(next.id);
            if (!conditionHolds || version != null && version <= state.highestVersion) {
                return null;
            }
            long highestVersion = version == null ? state.highestVersion : version;
            return new SearchState(done, next.kind == RegisterCallType.REMOVE ? 0 : next.id, highestVersion, latest);
        }
    }
}
