package io.whorl.core.version;

import io.whorl.core.version.RetirementModel.RetirementView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node of {@link RetirementModel}: a replica node, or a fallback node that stores hints. {@code state} has everything
 * that is durable once synced, and {@code history} has the states to which a crash may roll back.
 */
final class RetirementModelNode {
    /** The rules that a test can break on purpose, to verify that the model detects it. */
    enum RetirementBug {
        NOTHING,
        IMPLIED,
        NO_FREEZE,
        NOT_SYNCED,
        HINTS_NOT_REPORTED,
        CONTEXTS_NOT_REPORTED
    }

    /** A hint: its record, its target nodes, and the dots that it delivers. */
    record RetirementHint(Record record, TreeSet<String> targets, DotSet dots) {}

    /**
     * A node's report for a freeze: the frozen and retired dots that it has seen, further such dots in the contexts of
     * its records, and whether its hints refer to those incarnations.
     */
    record NodeReport(DotSet seen, TreeMap<String, DotSet> extraDots, boolean hints) {}

    static final class RetirementNodeState {
        final TreeMap<String, Record> records = new TreeMap<>();
        final TreeMap<Dot, String> log = new TreeMap<>();
        final TreeMap<String, RetirementHint> hints = new TreeMap<>();
        DotSet seen = DotSet.empty();
        RetirementView view = RetirementView.FIRST;
        long reported; // the latest freeze for which the node has reported

        RetirementNodeState copy() {
            RetirementNodeState copy = new RetirementNodeState();
            copy.records.putAll(records);
            copy.log.putAll(log);
            hints.forEach((key, hint) ->
                    copy.hints.put(key, new RetirementHint(hint.record, new TreeSet<>(hint.targets), hint.dots)));
            copy.seen = seen;
            copy.view = view;
            copy.reported = reported;
            return copy;
        }
    }

    final String name;
    RetirementNodeState state = new RetirementNodeState();
    long reportedThrough; // the latest freeze with a durable report; every message carries it
    private final RetirementBug broken;
    private final boolean replica;
    private final long number;
    private List<RetirementNodeState> history = new ArrayList<>(List.of(state.copy()));
    private final long[] counters = new long[ActorRole.values().length];
    private long incarnationCount = 1;

    RetirementModelNode(String name, long number, boolean replica, RetirementBug broken) {
        this.name = name;
        this.number = number;
        this.replica = replica;
        this.broken = broken;
    }

    long incarnation() {
        return number << 32 | incarnationCount;
    }

    void commit() {
        history.add(state.copy());
    }

    void sync() {
        history = new ArrayList<>(List.of(history.get(history.size() - 1)));
    }

    DotSet durable() {
        return history.get(0).seen;
    }

    void crash(Generators random) {
        crashTo(random.random().nextInt(history.size()));
    }

    /** Crashes the node, which keeps only the first {@code batches} of its unsynced batches. */
    void crashTo(int batches) {
        state = history.get(batches).copy();
        history = new ArrayList<>(List.of(state.copy()));
        reportedThrough = state.reported;
        incarnationCount++;
        counters[0] = 0;
        counters[1] = 0;
    }

    /**
     * Learns the latest cluster state. If the node has reported for the latest retirement, it adds the mark to its
     * seen-set.
     */
    void learn(RetirementView latest) {
        if (latest.epoch() <= state.view.epoch()) {
            return;
        }
        state.view = latest;
        RetiredIncarnations retired = latest.retired();
        boolean hasReported =
                state.reported == retired.latestNumber() || (broken == RetirementBug.NOT_SYNCED && replica);
        if (replica && retired.latestNumber() > state.seen.retiredThrough() && hasReported) {
            state.seen = state.seen.join(DotSet.ofRetired(retired.latestNumber(), retired));
            stripAgain();
        }
        state.log
                .keySet()
                .removeIf(dot ->
                        state.seen.retiredThrough() >= retirementOf(dot.actor().incarnation()));
        commit();
    }

    private long retirementOf(long incarnation) {
        long retirement = state.view.retired().retirementOf(incarnation);
        return retirement == 0 ? Long.MAX_VALUE : retirement;
    }

    /**
     * Returns the node's report for the current freeze, if there is one, after recording durably that it has reported.
     */
    Optional<NodeReport> report() {
        long freeze = state.view.freeze();
        if (freeze == 0) {
            return Optional.empty();
        }
        DotSet seen = state.seen.only(actor -> isFrozenOrRetired(actor.incarnation()));
        if (state.seen.retiredThrough() > 0) {
            seen = seen.join(DotSet.ofRetired(state.seen.retiredThrough(), state.view.retired()));
        }
        TreeMap<String, DotSet> extraDots = new TreeMap<>();
        state.records.forEach((key, record) -> {
            DotSet more = record.context()
                    .only(actor -> isFrozenOrRetired(actor.incarnation()))
                    .minus(state.seen);
            if (!more.isEmpty() && broken != RetirementBug.CONTEXTS_NOT_REPORTED) {
                extraDots.put(key, more);
            }
        });
        boolean hints = false;
        for (RetirementHint hint : state.hints.values()) {
            DotSet dots = hint.record.history().join(hint.dots);
            hints |= !dots.only(actor -> isFrozenOrRetired(actor.incarnation())).isEmpty();
        }
        state.reported = freeze;
        commit();
        if (broken != RetirementBug.NOT_SYNCED) {
            sync();
        }
        reportedThrough = freeze;
        return Optional.of(new NodeReport(seen, extraDots, hints && broken != RetirementBug.HINTS_NOT_REPORTED));
    }

    private boolean isFrozenOrRetired(long incarnation) {
        return state.view.frozen().contains(incarnation) || state.view.retired().retirementOf(incarnation) != 0;
    }

    /**
     * Returns true if the node may accept a message whose sender had reported through {@code senderReported}. The
     * message must contain no unseen dot of an incarnation that was frozen later than that.
     */
    boolean accepts(long senderReported, Record record, DotSet announced) {
        if (broken == RetirementBug.NO_FREEZE) {
            return true;
        }
        DotSet dots = record.history().join(announced);
        for (Dot dot : dots.dots()) {
            long incarnation = dot.actor().incarnation();
            long retirement = state.view.retired().retirementOf(incarnation);
            boolean frozen = retirement == 0
                    && state.view.frozen().contains(incarnation)
                    && senderReported < state.view.freeze();
            boolean retired = retirement > senderReported;
            boolean explicit = retirement == 0 || retirement > state.seen.retiredThrough();
            boolean seen = replica && explicit && state.seen.contains(dot);
            if ((frozen || retired) && !seen) {
                return false;
            }
        }
        return true;
    }

    Record filled(String key) {
        return state.records.getOrDefault(key, Record.empty()).fill(state.seen);
    }

    private void store(String key, Record record) {
        Record stripped = record.strip(state.seen);
        if (stripped.isEmpty()) {
            state.records.remove(key);
        } else {
            state.records.put(key, stripped);
        }
    }

    private void stripAgain() {
        for (Map.Entry<String, Record> entry : List.copyOf(state.records.entrySet())) {
            if (!entry.getValue().context().isEmpty()) {
                store(entry.getKey(), entry.getValue());
            }
        }
    }

    private Dot nextDot(ActorRole role) {
        return new Dot(new Actor(incarnation(), 0, role), ++counters[role.ordinal()]);
    }

    private DotSet effectiveContext(DotSet context) {
        long latest = state.view.retired().latestNumber();
        return broken == RetirementBug.IMPLIED && latest > 0
                ? context.join(DotSet.ofRetired(state.view.retired().latestNumber(), state.view.retired()))
                : context;
    }

    /** Performs a put on a replica, or a delete if the value is null. A null context replaces all siblings. */
    Dot write(String key, DotSet context, byte[] value, long timestamp) {
        Record record = filled(key);
        Dot dot = nextDot(ActorRole.REPLICA);
        DotSet given = context == null ? record.history() : effectiveContext(context);
        Record written = value == null ? record.delete(given, dot) : record.put(given, dot, value, timestamp, 0);
        state.seen = state.seen.add(dot);
        state.log.put(dot, key);
        store(key, written);
        commit();
        return dot;
    }

    void receive(String key, Record record, DotSet announced) {
        Record merged = filled(key).join(record);
        for (Dot dot : announced.join(record.siblingDots()).minus(state.seen).dots()) {
            state.seen = state.seen.add(dot);
            state.log.put(dot, key);
        }
        store(key, merged);
        stripAgain();
        commit();
    }

    /**
     * Runs anti-entropy using the other node's dot log. Copies the whole replica if that log was pruned or this node
     * lacks a retirement mark.
     */
    void pull(RetirementModelNode other) {
        DotSet missing = other.state.seen.minus(state.seen);
        boolean logged = missing.retiredThrough() == 0;
        TreeSet<String> keys = new TreeSet<>();
        TreeMap<Dot, String> log = new TreeMap<>();
        for (Dot dot : missing.dots()) {
            String key = other.state.log.get(dot);
            logged &= key != null;
            if (key != null) {
                keys.add(key);
                log.put(dot, key);
            }
        }
        if (!logged) {
            keys.addAll(other.state.records.keySet());
            keys.addAll(state.records.keySet());
        }
        DotSet extraDots = missing;
        for (String key : List.copyOf(keys)) {
            if (!accepts(other.reportedThrough, other.filled(key), extraDots)) {
                return;
            }
        }
        for (String key : keys) {
            store(key, filled(key).join(other.filled(key)));
        }
        state.log.putAll(log);
        state.seen = state.seen.join(other.state.seen);
        stripAgain();
        commit();
    }

    /**
     * Pushes the records whose contexts have dots beyond the seen-set to a peer. Comparing seen-sets would never find
     * them.
     */
    void push(RetirementModelNode to) {
        for (Map.Entry<String, Record> entry : List.copyOf(state.records.entrySet())) {
            Record record = filled(entry.getKey());
            if (!state.seen.containsAll(entry.getValue().context())
                    && to.accepts(reportedThrough, record, DotSet.empty())) {
                to.receive(entry.getKey(), record, DotSet.empty());
            }
        }
    }

    void keepHint(String key, Record record, DotSet dots, String target) {
        RetirementHint old =
                state.hints.getOrDefault(key, new RetirementHint(Record.empty(), new TreeSet<>(), DotSet.empty()));
        TreeSet<String> targets = new TreeSet<>(old.targets);
        targets.add(target);
        state.hints.put(key, new RetirementHint(old.record.join(record), targets, old.dots.join(dots)));
        commit();
    }

    /**
     * Writes while no replica node is reachable. The record's history is the given context, the existing hint and the
     * new dot, without that dot's predecessors.
     */
    Dot writeAsFallback(String key, DotSet context, byte[] value, long timestamp, List<String> replicas) {
        RetirementHint old =
                state.hints.getOrDefault(key, new RetirementHint(Record.empty(), new TreeSet<>(), DotSet.empty()));
        Dot dot = nextDot(ActorRole.FALLBACK);
        DotSet given = effectiveContext(context);
        Record written =
                value == null ? old.record.delete(given, dot) : old.record.put(given, dot, value, timestamp, 0);
        state.hints.put(key, new RetirementHint(written, new TreeSet<>(replicas), old.dots.add(dot)));
        commit();
        return dot;
    }
}
