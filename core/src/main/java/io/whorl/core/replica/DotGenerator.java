package io.whorl.core.replica;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Generates the dots of a replica's own writes. The dots belong to one actor and are counted from 1, in memory only. A
 * rebuilt replica continues with the actor of the next generation, because it may have lost dots of the previous one.
 */
final class DotGenerator {
    private final ReplicaId replica;

    /**
     * The number of dots that the actors of earlier generations issued. Null in the first generation, which is the
     * usual case.
     */
    private Map<Actor, Long> earlierGenerations;

    private Actor actor;
    private long counter;

    DotGenerator(ReplicaId replica, Actor actor) {
        this.replica = replica;
        this.actor = actor;
    }

    /** Returns the dot of the next write. The dot counts as issued only once its batch is applied. */
    Dot next() {
        return new Dot(actor, counter + 1);
    }

    /** Returns the dots of the next {@code writes} writes. */
    DotSet next(int writes) {
        return DotSet.range(actor, counter + 1, counter + writes);
    }

    /** Returns the dot of the write that follows {@code others} earlier writes of the same batch. */
    Dot nextAfter(int others) {
        return new Dot(actor, counter + 1 + others);
    }

    /** Marks the next dot as issued. */
    void markIssued() {
        markIssued(1);
    }

    /** Marks the next {@code writes} dots as issued. */
    void markIssued(int writes) {
        counter += writes;
    }

    /** Returns the number of dots issued in this generation. */
    long count() {
        return counter;
    }

    /**
     * Resets the counter after a rollback. The later dots can be issued again, because they were neither stored nor
     * sent.
     */
    void rollBackTo(long issued) {
        counter = issued;
    }

    /** Returns true if no dot was issued in any generation. */
    boolean isUntouched() {
        return counter == 0 && earlierGenerations == null;
    }

    /** Returns the current generation. */
    int generation() {
        return actor.generation();
    }

    /** Starts the next generation. */
    void nextGeneration() {
        earlierGenerations = earlierGenerations == null ? new TreeMap<>() : earlierGenerations;
        earlierGenerations.put(actor, counter);
        actor = new Actor(actor.incarnation(), actor.generation() + 1, actor.role());
        counter = 0;
    }

    /** Returns true if the seen-set has all dots of the earlier generations. */
    boolean areEarlierDotsIn(DotSet seen) {
        return earlierGenerations == null
                || earlierGenerations.entrySet().stream()
                        .allMatch(issued -> seen.base(issued.getKey()) >= issued.getValue());
    }

    /**
     * Returns an id for the counter subtotals of this generation. It differs from that of any other replica and any
     * other generation.
     */
    long origin() {
        return actor.incarnation() + actor.generation();
    }

    /** Returns all dots of the actor that have not been issued yet. */
    DotSet unissued() {
        return DotSet.range(actor, counter + 1, Long.MAX_VALUE);
    }

    /**
     * Checks that the record contains no unissued dot of this node's live actor. Such a dot means that two processes
     * act under one identity (promise P7).
     */
    void requirePossible(IncomingRecord incoming) {
        requirePossible(incoming.announced());
        requirePossible(incoming.record().context());
        List<Sibling> siblings = incoming.record().siblings();
        for (int i = 0; i < siblings.size(); i++) {
            requirePossible(siblings.get(i).dot());
        }
    }

    private void requirePossible(Dot dot) {
        if (dot.actor().equals(actor)) {
            requireIssued(dot.counter(), actor, counter);
        } else if (earlierGenerations != null && earlierGenerations.containsKey(dot.actor())) {
            requireIssued(dot.counter(), dot.actor(), earlierGenerations.get(dot.actor()));
        }
    }

    void requirePossible(DotSet dots) {
        requireIssued(dots.highest(actor), actor, counter);
        if (earlierGenerations != null) {
            earlierGenerations.forEach(
                    (earlierActor, issued) -> requireIssued(dots.highest(earlierActor), earlierActor, issued));
        }
    }

    private void requireIssued(long received, Actor ownActor, long issued) {
        if (received > issued) {
            throw new BrokenInvariantException("replica " + replica + " received write " + received
                    + " of its own actor " + ownActor + ", but has made only " + issued
                    + ": another process acts under this node's name");
        }
    }
}
