package io.whorl.core.version;

import static io.whorl.core.version.Ranges.FROM;
import static io.whorl.core.version.Ranges.TO;
import static io.whorl.core.version.Ranges.WIDTH;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Predicate;

/**
 * A compact set of dots: per actor the intervals of its counters. The interval that begins at 1 is the actor's
 * <em>base</em>, those above are its <em>extras</em>; a version vector is a set without extras.
 *
 * <p>An immutable value, and canonical ({@link Ranges}): equal sets are equal bytes. Ten million dots above a gap are one interval.
 * Operations return this very instance when nothing changed.
 *
 * <p>A set may also say "closed as of c" ({@link #closed}): then it contains all dots of the runs that were closed up to closing c,
 * without naming them. It says so, it does not imply it; a set that says nothing of closings contains what it names. Which runs those
 * are is looked up in {@link ClosedRuns}. A set that was decoded knows the number alone until it is {@linkplain #resolved resolved}.
 * Runs that are covered so are never named besides. Of two sets the one with the higher number contains the closed dots of the other.
 *
 * <p>One structure serves a replica's seen-set, a record's context, the context that a caller holds, and the watermarks of
 * anti-entropy (Almeida, Shoker and Baquero 2018, section 7.2; DottedDB, SRDS 2017, section III).
 */
public final class DotSet {
    private static final DotSet EMPTY = new DotSet(Ranges.NONE, 0, null);

    private final long[] ranges;
    private final long closed; // 0: says nothing of closings
    private final ClosedRuns table; // null: not resolved, or nothing to resolve

    /** What {@link #bases()} gave. Racy on purpose: the worst is that two threads build the same value twice. */
    private DotSet bases;

    /** Takes the array as it is; the caller has made it canonical and does not change it. */
    DotSet(long[] ranges, long closed, ClosedRuns table) {
        this.ranges = ranges;
        this.closed = closed;
        this.table = closed == 0 ? null : table;
    }

    /** The set without dots. */
    public static DotSet empty() {
        return EMPTY;
    }

    /** The set of one dot. */
    public static DotSet of(Dot dot) {
        return range(dot.actor(), dot.counter(), dot.counter());
    }

    /** The set of these dots; repetitions count once. */
    public static DotSet of(Dot... dots) {
        return of(Arrays.asList(dots));
    }

    /** The set of these dots; repetitions count once. */
    public static DotSet of(Collection<Dot> dots) {
        Builder builder = builder();
        for (Dot dot : dots) {
            builder.add(dot);
        }
        return builder.build();
    }

    /**
     * The dots of one actor from one counter to another, both included.
     *
     * @throws IllegalArgumentException if {@code from} is below 1 or above {@code to}
     */
    public static DotSet range(Actor actor, long from, long to) {
        DotRange.check(actor, from, to);
        return new DotSet(Ranges.of(actor, from, to), 0, null);
    }

    /**
     * All dots of the runs that are closed as of the newest closing, and nothing else.
     *
     * @throws IllegalArgumentException if there was no closing
     */
    public static DotSet closedAsOf(ClosedRuns table) {
        return closedAsOf(table.newest(), table);
    }

    /**
     * All dots of the runs that are closed as of that number, and nothing else.
     *
     * @throws IllegalArgumentException if the number is below 1 or not known to the table
     */
    public static DotSet closedAsOf(long number, ClosedRuns table) {
        if (number < 1 || number > table.newest()) {
            throw new IllegalArgumentException(
                    "closed as of " + number + ", but the newest closing known is " + table.newest());
        }
        return new DotSet(Ranges.NONE, number, table);
    }

    /** A builder of a new set, for one thread. */
    public static Builder builder() {
        return new Builder();
    }

    /** Whether there is no dot, and nothing said of closings. */
    public boolean isEmpty() {
        return ranges.length == 0 && closed == 0;
    }

    /** The number of the closing as of which all closed runs' dots are in the set; 0 if it says nothing of closings. */
    public long closed() {
        return closed;
    }

    /** Whether this set knows the runs that its closing covers. */
    public boolean isResolved() {
        return closed == 0 || table != null;
    }

    /**
     * This set, knowing which runs its closing covers.
     *
     * @throws IllegalArgumentException if the table does not know the closing: a newer cluster state is needed first
     */
    public DotSet resolved(ClosedRuns known) {
        if (isResolved()) {
            return this;
        }
        return new DotSet(closedAsOf(closed, known).uncovered(ranges), closed, known);
    }

    /** Whether the dot is in the set. */
    public boolean contains(Dot dot) {
        Actor actor = dot.actor();
        return Ranges.contains(ranges, actor.run(), actor.part(), dot.counter()) || covers(actor);
    }

    /** Whether this is the set of that one dot. */
    public boolean isOnly(Dot dot) {
        return closed == 0 && ranges.length == WIDTH && ranges[FROM] == ranges[TO] && contains(dot);
    }

    /** Whether all of an actor's dots are here because its run is closed. */
    private boolean covers(Actor actor) {
        if (closed == 0 || first(actor) >= 0) {
            return false;
        }
        if (table == null) {
            throw new IllegalStateException("a set that says closed as of " + closed + " was asked for dots of actor "
                    + actor + " before it was resolved");
        }
        return table.isClosed(actor.run(), closed);
    }

    /** Where an actor's first range is; -1 if it has none. */
    private int first(Actor actor) {
        int at = Ranges.reaching(ranges, actor.run(), actor.part(), 1);
        return Ranges.isOf(ranges, at, actor.run(), actor.part()) ? at : -1;
    }

    /** Those of some ranges that this set's closing does not cover. */
    private long[] uncovered(long[] others) {
        return Ranges.ofActors(others, at -> !covers(Ranges.actor(others, at)));
    }

    /** What another set names, without what this one has by a later closing. */
    private long[] uncovered(DotSet other) {
        return closed > other.closed ? uncovered(other.ranges) : other.ranges;
    }

    /** Whether every dot of the other set is in this one. One that says closed as of c is contained only in one that says so too. */
    public boolean containsAll(DotSet other) {
        return this == other || (other.closed <= closed && Ranges.containsAll(ranges, uncovered(other)));
    }

    /** Up to which counter the actor's dots are here without a gap from 1; 0 if its first dot is not. A closed run has no end. */
    public long base(Actor actor) {
        int at = first(actor);
        if (at < 0) {
            return covers(actor) ? Long.MAX_VALUE : 0;
        }
        return ranges[at + FROM] == 1 ? ranges[at + TO] : 0;
    }

    /** The highest counter of the actor's dots here; 0 if it has none. A closed run has no end. */
    public long highest(Actor actor) {
        int at = first(actor);
        if (at < 0) {
            return covers(actor) ? Long.MAX_VALUE : 0;
        }
        return ranges[Ranges.nextActor(ranges, at) - WIDTH + TO];
    }

    /** This set and the dot. */
    public DotSet add(Dot dot) {
        Actor actor = dot.actor();
        return covers(actor) ? this : with(Ranges.add(ranges, actor.run(), actor.part(), dot.counter()), closed);
    }

    /** The dots that are in either set. */
    public DotSet join(DotSet other) {
        if (this == other || other.isEmpty()) {
            return this;
        }
        if (isEmpty()) {
            return other;
        }
        long[] both = Ranges.union(other.uncovered(this), uncovered(other));
        if (both == ranges && closed >= other.closed) {
            return this;
        }
        boolean theirs = closed == other.closed ? other.isResolved() : closed < other.closed;
        return theirs ? other.with(both, other.closed) : with(both, closed);
    }

    /**
     * The dots that are here and not in the other set. Where this set says closed as of a higher number, the rest says the same,
     * although the other has some of those dots: a closing is not taken apart.
     */
    public DotSet minus(DotSet other) {
        if (isEmpty() || other.isEmpty()) {
            return this;
        }
        return other.containsAll(this)
                ? EMPTY
                : with(Ranges.minus(other.uncovered(this), other.ranges), closed > other.closed ? closed : 0);
    }

    /** The dots that are in both sets. */
    public DotSet intersect(DotSet other) {
        if (closed > other.closed) {
            return other.intersect(this);
        }
        if (other.containsAll(this)) {
            return this;
        }
        return closed == other.closed && other.isResolved() && containsAll(other)
                ? other
                : with(Ranges.minus(ranges, minus(other).ranges), closed);
    }

    /** Only the bases: the intervals that begin at 1, which make a version vector; and what is said of closings. */
    public DotSet bases() {
        if (bases == null) {
            bases = Ranges.areBases(ranges) ? this : with(Ranges.bases(ranges), closed);
        }
        return bases;
    }

    /** The dots named here of those actors that the predicate accepts, without a closing; it is asked once for each, in order. */
    public DotSet only(Predicate<Actor> wanted) {
        return with(Ranges.ofActors(ranges, at -> wanted.test(Ranges.actor(ranges, at))), 0);
    }

    /** How many dots are named; {@link Long#MAX_VALUE} if there are more than that. */
    public long size() {
        long size = 0;
        for (int at = 0; at < ranges.length; at += WIDTH) {
            size += ranges[at + TO] - ranges[at + FROM] + 1;
            if (size < 0) {
                return Long.MAX_VALUE;
            }
        }
        return size;
    }

    /** The actors that have a dot named here, in order; unmodifiable. */
    public List<Actor> actors() {
        List<Actor> actors = new ArrayList<>();
        for (int at = 0; at < ranges.length; at = Ranges.nextActor(ranges, at)) {
            actors.add(Ranges.actor(ranges, at));
        }
        return Collections.unmodifiableList(actors);
    }

    /** The intervals that are named, in order; unmodifiable. */
    public List<DotRange> ranges() {
        DotRange[] all = new DotRange[ranges.length / WIDTH];
        for (int at = 0; at < ranges.length; at += WIDTH) {
            all[at / WIDTH] = new DotRange(Ranges.actor(ranges, at), ranges[at + FROM], ranges[at + TO]);
        }
        return List.of(all);
    }

    /** The dots that are named, in order, made one by one while iterating: a set may name far more dots than fit in memory. */
    public Iterable<Dot> dots() {
        return Dots::new;
    }

    private final class Dots implements Iterator<Dot> {

        private int at;

        /** How many counters of the present range were given. */
        private long passed;

        @Override
        public boolean hasNext() {
            return at < ranges.length;
        }

        @Override
        public Dot next() {
            if (!hasNext()) {
                throw new NoSuchElementException("no more dots");
            }
            Dot dot = new Dot(Ranges.actor(ranges, at), ranges[at + FROM] + passed++);
            if (dot.counter() == ranges[at + TO]) {
                passed = 0;
                at += WIDTH;
            }
            return dot;
        }
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof DotSet that && closed == that.closed && Arrays.equals(ranges, that.ranges));
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(ranges) + Long.hashCode(closed);
    }

    /** The ranges in braces, as {@code {closed 12, 3f:1..7, 3f:9, a0:2}}. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(closed == 0 ? "{" : "{closed " + closed);
        for (DotRange range : ranges()) {
            text.append(text.length() == 1 ? "" : ", ").append(range);
        }
        return text.append('}').toString();
    }

    /** Its {@link Ranges}, not copied. */
    long[] array() {
        return ranges;
    }

    /** Other ranges, with this set's closing or with none. */
    private DotSet with(long[] others, long closing) {
        if (others == ranges && closing == closed) {
            return this;
        }
        return others.length == 0 && closing == 0 ? EMPTY : new DotSet(others, closing, table);
    }

    /** Collects dots and ranges in any order; cheapest in ascending order. For one thread. */
    public static final class Builder {
        /** What came before the last range that was out of order: each at most half as long as the one before, as in a merge sort. */
        private final List<long[]> sorted = new ArrayList<>();

        private Ranges.Ascending latest = new Ranges.Ascending(0);
        private DotSet closing = EMPTY;

        private Builder() {}

        /** Adds a dot. */
        public Builder add(Dot dot) {
            return addRange(dot.actor(), dot.counter(), dot.counter());
        }

        /**
         * Adds the dots of an actor from one counter to another, both included.
         *
         * @throws IllegalArgumentException if {@code from} is below 1 or above {@code to}
         */
        public Builder addRange(Actor actor, long from, long to) {
            DotRange.check(actor, from, to);
            if (!latest.takes(actor.run(), actor.part(), from)) {
                keepLatest();
            }
            latest.add(actor.run(), actor.part(), from, to);
            return this;
        }

        /** Adds every dot of a set, and what it says of closings. */
        public Builder join(DotSet set) {
            boolean later = set.closed > closing.closed || (set.closed == closing.closed && !closing.isResolved());
            closing = later ? set : closing;
            keep(set.ranges);
            return this;
        }

        private void keepLatest() {
            keep(latest.toArray());
            latest = new Ranges.Ascending(0);
        }

        private void keep(long[] more) {
            long[] merged = more;
            while (!sorted.isEmpty() && sorted.get(sorted.size() - 1).length <= 2L * merged.length) {
                merged = Ranges.union(sorted.remove(sorted.size() - 1), merged);
            }
            sorted.add(merged);
        }

        /** The set of what was added so far; the builder may go on. */
        public DotSet build() {
            keepLatest();
            long[] all = Ranges.NONE;
            for (int i = sorted.size() - 1; i >= 0; i--) {
                all = Ranges.union(sorted.get(i), all);
            }
            return closing.with(closing.table == null ? all : closing.uncovered(all), closing.closed);
        }
    }
}
