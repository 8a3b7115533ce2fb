package io.whorl.core.version;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Sets of dots as one array each, four numbers for a range of counters: the actor's run, its {@linkplain Actor#part part}, and the first
 * and the last counter. Ranges ascend by actor and counter; those of one actor are disjoint and not adjacent. So equal sets are equal
 * arrays. Every write looks at several sets that are in no processor's cache, and one array is one wait for memory.
 *
 * <p>Nothing here changes an array that it was given. Where a result equals the first argument, that very array is returned. No sum {@code
 * to + 1} is formed unless a higher counter is known to exist: it could overflow, whereas {@code from - 1} is always safe.
 */
final class Ranges {

    static final long[] NONE = {};

    // Where the numbers of a range are, from its beginning.
    static final int RUN = 0;
    static final int PART = 1;
    static final int FROM = 2;
    static final int TO = 3;
    static final int WIDTH = 4;

    private Ranges() {}

    static long[] of(Actor actor, long from, long to) {
        return new long[] {actor.run(), actor.part(), from, to};
    }

    static Actor actor(long[] set, int at) {
        return Actor.of(set[at + RUN], set[at + PART]);
    }

    /** Whether a range begins at this place, which may be outside the array, and is of that actor. */
    static boolean isOf(long[] set, int at, long run, long part) {
        return at >= 0 && at < set.length && set[at + RUN] == run && set[at + PART] == part;
    }

    /** Where the ranges of the next actor begin; the length if there is none. */
    static int nextActor(long[] set, int at) {
        int next = at + WIDTH;
        while (isOf(set, next, set[at + RUN], set[at + PART])) {
            next += WIDTH;
        }
        return next;
    }

    /** Whether a range's bound, {@link #FROM} or {@link #TO}, comes before a dot. */
    static boolean isBefore(long[] set, int at, int bound, long run, long part, long counter) {
        if (set[at + RUN] != run) {
            return set[at + RUN] + Long.MIN_VALUE < run + Long.MIN_VALUE; // as unsigned
        }
        return set[at + PART] != part ? set[at + PART] < part : set[at + bound] < counter;
    }

    private static boolean endsBefore(long[] a, int i, long[] b, int j) {
        return isBefore(a, i, TO, b[j + RUN], b[j + PART], b[j + FROM]);
    }

    /** The first range that does not end before a dot; the length if there is none. */
    static int reaching(long[] set, long run, long part, long counter) {
        int low = 0;
        int high = set.length / WIDTH;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBefore(set, middle * WIDTH, TO, run, part, counter)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * WIDTH;
    }

    static boolean contains(long[] set, long run, long part, long counter) {
        int at = reaching(set, run, part, counter);
        return isOf(set, at, run, part) && set[at + FROM] <= counter;
    }

    static boolean containsAll(long[] set, long[] other) {
        // Ranges are not adjacent, so one of them holds the whole of the other's, or none does.
        int at = 0;
        int i = 0;
        while (i < other.length && at < set.length) {
            if (endsBefore(set, at, other, i)) {
                at += WIDTH;
            } else if (isOf(set, at, other[i + RUN], other[i + PART])
                    && set[at + FROM] <= other[i + FROM]
                    && set[at + TO] >= other[i + TO]) {
                i += WIDTH;
            } else {
                return false;
            }
        }
        return i == other.length;
    }

    static long[] add(long[] set, long run, long part, long counter) {
        int at = reaching(set, run, part, counter - 1);
        if (isOf(set, at, run, part) && set[at + TO] == counter - 1 && !isOf(set, at + WIDTH, run, part)) {
            // As nearly every write: it is the next of its actor.
            long[] longer = set.clone();
            longer[at + TO] = counter;
            return longer;
        }
        return union(set, new long[] {run, part, counter, counter});
    }

    /** The second argument itself if it has all of the first, and more. */
    static long[] union(long[] a, long[] b) {
        if (containsAll(a, b)) {
            return a;
        }
        if (containsAll(b, a)) {
            return b;
        }
        Ascending out = new Ascending(Math.max(a.length, b.length));
        int i = 0;
        int j = 0;
        while (i < a.length || j < b.length) {
            boolean ofA = j == b.length || (i < a.length && isBefore(a, i, FROM, b[j + RUN], b[j + PART], b[j + FROM]));
            long[] set = ofA ? a : b;
            int at = ofA ? i : j;
            out.add(set[at + RUN], set[at + PART], set[at + FROM], set[at + TO]);
            i += ofA ? WIDTH : 0;
            j += ofA ? 0 : WIDTH;
        }
        return out.toArray();
    }

    private static boolean overlap(long[] a, long[] b) {
        int i = 0;
        int j = 0;
        while (i < a.length && j < b.length) {
            if (endsBefore(a, i, b, j)) {
                i += WIDTH;
            } else if (endsBefore(b, j, a, i)) {
                j += WIDTH;
            } else {
                return true;
            }
        }
        return false;
    }

    static long[] minus(long[] a, long[] b) {
        if (!overlap(a, b)) {
            return a;
        }
        Ascending out = new Ascending(a.length);
        int j = 0;
        for (int i = 0; i < a.length; i += WIDTH) {
            while (j < b.length && endsBefore(b, j, a, i)) {
                j += WIDTH;
            }
            long passed = a[i + FROM] - 1;
            for (int k = j; k < b.length && !endsBefore(a, i, b, k); k += WIDTH) {
                if (b[k + FROM] - 1 > passed) {
                    out.add(a[i + RUN], a[i + PART], passed + 1, b[k + FROM] - 1);
                }
                passed = b[k + TO];
            }
            if (passed < a[i + TO]) {
                out.add(a[i + RUN], a[i + PART], passed + 1, a[i + TO]);
            }
        }
        return out.toArray();
    }

    /** Whether every range begins at 1. */
    static boolean areBases(long[] set) {
        for (int at = 0; at < set.length; at += WIDTH) {
            if (set[at + FROM] != 1) {
                return false;
            }
        }
        return true;
    }

    /** The ranges that begin at 1. */
    static long[] bases(long[] set) {
        Ascending out = new Ascending(WIDTH);
        for (int at = 0; at < set.length; at += WIDTH) {
            if (set[at + FROM] == 1) {
                out.add(set[at + RUN], set[at + PART], 1, set[at + TO]);
            }
        }
        return out.toArray();
    }

    /** The ranges of some actors; of each actor it is asked once, with the place of its first range. */
    static long[] ofActors(long[] set, IntPredicate wanted) {
        long[] kept = set;
        int length = 0;
        for (int at = 0, next; at < set.length; at = next) {
            next = nextActor(set, at);
            if (wanted.test(at)) {
                if (length < at) {
                    kept = kept == set ? set.clone() : kept;
                    System.arraycopy(set, at, kept, length, next - at);
                }
                length += next - at;
            }
        }
        return length == set.length ? set : Arrays.copyOf(kept, length);
    }

    /** A set in the making, whose ranges come in the order of their first dots. They may overlap. */
    static final class Ascending {

        private long[] set;
        private int length;

        /** @param room for how many numbers, at first */
        Ascending(int room) {
            set = new long[room];
        }

        /** Whether a range that begins with this dot may be added. */
        boolean takes(long run, long part, long from) {
            return length == 0 || isBefore(set, length - WIDTH, FROM, run, part, from);
        }

        Actor lastActor() {
            return actor(set, length - WIDTH);
        }

        void add(long run, long part, long from, long to) {
            int last = length - WIDTH;
            if (isOf(set, last, run, part) && set[last + TO] >= from - 1) {
                set[last + TO] = Math.max(set[last + TO], to);
                return;
            }
            if (length == set.length) {
                set = Arrays.copyOf(set, 2 * length + WIDTH);
            }
            set[length + RUN] = run;
            set[length + PART] = part;
            set[length + FROM] = from;
            set[length + TO] = to;
            length += WIDTH;
        }

        /** Nothing may be added after this. */
        long[] toArray() {
            return length == set.length ? set : Arrays.copyOf(set, length);
        }
    }
}
