package io.whorl.core.replica;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Generates the dots of a replica's own writes. The dots belong to one actor and are counted from 1, in memory only. A
 * rebuilt replica continues with the actor of the next generation, because it may have lost dots of the previous one.
 * A replica that has moved away and back {@linkplain #resume resumes} its earlier actor if it can.
 */
public final class DotGenerator {
    private final ReplicaId replica;

    /**
     * The number of dots that the actors of earlier generations issued. Null in the first generation, which is the
     * usual case.
     */
    private Map<Actor, Long> earlierGenerations;

    private Actor actor;
    private long counter;
    private int generation;

    /** The last dot of the actor that an earlier replica has issued; 0 unless this one has resumed the actor. */
    private long resumedAfter;

    DotGenerator(ReplicaId replica, Actor actor) {
        this.replica = replica;
        this.actor = actor;
        this.generation = actor.generation();
    }

    /**
     * Continues the actor of a replica that this process has dropped, provided that this one has not written yet and has seen
     * all its dots. The actors of a running process are never retired, so every move would otherwise add one to all contexts.
     */
    void resume(Dot last, DotSet seen) {
        if (isUntouched() && seen.base(last.actor()) == last.counter()) {
            actor = last.actor();
            counter = last.counter();
            resumedAfter = counter;
        }
    }

    /** Returns the last dot of the current actor, if it has any. */
    Optional<Dot> last() {
        return counter == 0 ? Optional.empty() : Optional.of(new Dot(actor, counter));
    }

    /** Returns true if the dot was issued in this generation. */
    public boolean isOfThisGeneration(Dot dot) {
        return dot.actor().equals(actor) && dot.counter() > resumedAfter;
    }

    /** Returns the dot of the next write. The dot counts as issued only once its batch is applied. */
    public Dot next() {
        return new Dot(actor, counter + 1);
    }

    /** Returns the dots of the next {@code writes} writes. */
    public DotSet next(int writes) {
        return DotSet.range(actor, counter + 1, counter + writes);
    }

    /** Returns the dot of the write that follows {@code others} earlier writes of the same batch. */
    public Dot nextAfter(int others) {
        return new Dot(actor, counter + 1 + others);
    }

    /** Marks the next dot as issued. */
    public void markIssued() {
        markIssued(1);
    }

    /** Marks the next {@code writes} dots as issued. */
    public void markIssued(int writes) {
        counter += writes;
    }

    /** Returns the number of dots that the current actor has issued. */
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
        return generation;
    }

    /** Starts the next generation. */
    void nextGeneration() {
        earlierGenerations = earlierGenerations == null ? new TreeMap<>() : earlierGenerations;
        earlierGenerations.put(actor, counter);
        actor = new Actor(actor.incarnation(), ++generation, actor.role());
        resumedAfter = 0;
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
    public long origin() {
        return actor.incarnation() + generation;
    }

    /** Returns all dots of the actor that have not been issued yet. */
    public DotSet unissued() {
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
