package io.whorl.testkit.simulation.checks;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.RetiredIncarnations;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** All writes of one key in one bucket, in the order in which they happened. */
public final class KeyHistory {
    public final byte[] key;
    public final List<WriteEvent> events = new ArrayList<>();
    /** The numbers of the puts that no other event has seen. */
    public final BitSet unreplaced = new BitSet();

    /**
     * The acknowledged writes that strict reads must include. A write is omitted if another of these writes, with at
     * least the same quorum, had seen it: a read that includes the later write includes both.
     */
    final List<WriteEvent> requiredWrites = new ArrayList<>();

    /** The events by dot. Never iterated. */
    private final Map<Dot, WriteEvent> byDot = new HashMap<>();

    private final Map<Actor, List<WriteEvent>> byActor = new LinkedHashMap<>();
    private final ReplicaHistory replica;

    /** Creates the history of a key in a cluster that never retires actors. */
    KeyHistory(byte[] key) {
        this(key, new ReplicaHistory(new ReplicaId(1, 0), 0, RetiredIncarnations::none));
    }

    KeyHistory(byte[] key, ReplicaHistory replica) {
        this.key = key;
        this.replica = replica;
    }

    /** Expands a set that refers to retired actors into individual dots. */
    public DotSet exact(DotSet dots) {
        return replica.exact(dots);
    }

    void add(WriteEvent event) {
        events.add(event);
        byDot.put(event.dot, event);
        byActor.computeIfAbsent(event.dot.actor(), actor -> new ArrayList<>()).add(event);
        unreplaced.andNot(event.seen);
        if (!event.isDelete()) {
            unreplaced.set(event.number);
        }
    }

    /** Adds events to those that the given event has seen. */
    void addSeen(WriteEvent event, BitSet additional) {
        event.seen.or(additional);
        event.seen.clear(event.number);
        unreplaced.andNot(event.seen);
    }

    /** Returns this key's event with the given dot, or null. */
    WriteEvent event(Dot dot) {
        return byDot.get(dot);
    }

    /** Returns the numbers of the matching events, and of all that they have replaced, directly or not. */
    public BitSet withPredecessors(Predicate<WriteEvent> matches) {
        BitSet numbers = new BitSet();
        for (int number = events.size() - 1; number >= 0; number--) {
            WriteEvent event = events.get(number);
            if (numbers.get(number) || matches.test(event)) {
                numbers.set(number);
                numbers.or(event.seen);
            }
        }
        return numbers;
    }

    /** Returns the numbers of the events whose dots are in the set. */
    public BitSet eventsIn(DotSet dotSet) {
        DotSet dots = exact(dotSet);
        BitSet numbers = new BitSet(events.size());
        byActor.forEach((actor, ofActor) -> {
            long base = dots.base(actor);
            for (WriteEvent event : ofActor) {
                if (event.dot.counter() <= base || dots.contains(event.dot)) {
                    numbers.set(event.number);
                }
            }
        });
        return numbers;
    }
}
