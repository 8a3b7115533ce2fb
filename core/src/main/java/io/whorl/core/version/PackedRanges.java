package io.whorl.core.version;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Operations on dot sets that are packed into a single {@code long[]}. Each range of counters occupies four elements:
 * the actor's incarnation, its packed {@linkplain Actor#generationAndRole generation and role}, the first counter and
 * the last counter. Ranges are sorted by actor and counter, and the ranges of one actor neither overlap nor touch, so
 * equal sets are equal arrays. Every write reads several sets that are not in the CPU cache, and a single array costs
 * only one cache miss.
 *
 * <p>No method modifies its arguments. If a result equals the first argument, that same array is returned. The sum
 * {@code to + 1} could overflow, so it is computed only if a higher counter is known to exist; {@code from - 1} is
 * always safe.
 */
final class PackedRanges {

    static final long[] NONE = {};

    // The offsets of the four elements within a range.
    static final int INCARNATION = 0;
    static final int GENERATION_AND_ROLE = 1;
    static final int FROM = 2;
    static final int TO = 3;
    static final int WIDTH = 4;

    private PackedRanges() {}

    static long[] of(Actor actor, long from, long to) {
        return new long[] {actor.incarnation(), actor.generationAndRole(), from, to};
    }

    static Actor actor(long[] set, int offset) {
        return Actor.of(set[offset + INCARNATION], set[offset + GENERATION_AND_ROLE]);
    }

    /** Returns true if a range of the given actor starts at this offset, which may be out of bounds. */
    static boolean belongsTo(long[] set, int offset, long incarnation, long generationAndRole) {
        return offset >= 0
                && offset < set.length
                && set[offset + INCARNATION] == incarnation
                && set[offset + GENERATION_AND_ROLE] == generationAndRole;
    }

    /** Returns the offset of the next actor's first range, or the array length if there is none. */
    static int nextActor(long[] set, int offset) {
        int next = offset + WIDTH;
        while (belongsTo(set, next, set[offset + INCARNATION], set[offset + GENERATION_AND_ROLE])) {
            next += WIDTH;
        }
        return next;
    }

    /** Returns true if a bound of a range, {@link #FROM} or {@link #TO}, sorts before a dot. */
    static boolean isBefore(long[] set, int offset, int bound, long incarnation, long generationAndRole, long counter) {
        if (set[offset + INCARNATION] != incarnation) {
            return set[offset + INCARNATION] + Long.MIN_VALUE < incarnation + Long.MIN_VALUE; // unsigned comparison
        }
        return set[offset + GENERATION_AND_ROLE] != generationAndRole
                ? set[offset + GENERATION_AND_ROLE] < generationAndRole
                : set[offset + bound] < counter;
    }

    private static boolean endsBefore(long[] a, int i, long[] b, int j) {
        return isBefore(a, i, TO, b[j + INCARNATION], b[j + GENERATION_AND_ROLE], b[j + FROM]);
    }

    /** Returns the offset of the first range that does not end before a dot, or the array length if there is none. */
    static int search(long[] set, long incarnation, long generationAndRole, long counter) {
        int low = 0;
        int high = set.length / WIDTH;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBefore(set, middle * WIDTH, TO, incarnation, generationAndRole, counter)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * WIDTH;
    }

    static boolean contains(long[] set, long incarnation, long generationAndRole, long counter) {
        int offset = search(set, incarnation, generationAndRole, counter);
        return belongsTo(set, offset, incarnation, generationAndRole) && set[offset + FROM] <= counter;
    }

    static boolean containsAll(long[] set, long[] other) {
        // Ranges never touch, so a range of the other set is contained only if a single range contains all of it.
        int offset = 0;
        int i = 0;
        while (i < other.length && offset < set.length) {
            // The ranges of other actors need no ordering: if the set lacks the actor, the loop runs to its end.
            if (set[offset + INCARNATION] != other[i + INCARNATION]
                    || set[offset + GENERATION_AND_ROLE] != other[i + GENERATION_AND_ROLE]
                    || set[offset + TO] < other[i + FROM]) {
                offset += WIDTH;
            } else if (set[offset + FROM] <= other[i + FROM] && set[offset + TO] >= other[i + TO]) {
                i += WIDTH;
            } else {
                return false;
            }
        }
        return i == other.length;
    }

    static long[] add(long[] set, long incarnation, long generationAndRole, long counter) {
        int bound = extendedBound(set, incarnation, generationAndRole, counter);
        if (bound < 0) {
            return union(set, new long[] {incarnation, generationAndRole, counter, counter});
        }
        long[] longer = set.clone();
        longer[bound] = counter;
        return longer;
    }

    /** Returns true if a dot extends the last range of its actor in {@code set}, and {@code other} is the result. */
    static boolean isExtension(long[] other, long[] set, long incarnation, long generationAndRole, long counter) {
        int bound = other.length == set.length ? extendedBound(set, incarnation, generationAndRole, counter) : -1;
        return bound >= 0
                && other[bound] == counter
                && Arrays.equals(set, 0, bound, other, 0, bound)
                && Arrays.equals(set, bound + 1, set.length, other, bound + 1, set.length);
    }

    /**
     * Returns the index of the counter that a dot replaces if it extends the last range of its actor, which is the
     * common case. Otherwise returns -1.
     */
    private static int extendedBound(long[] set, long incarnation, long generationAndRole, long counter) {
        int offset = search(set, incarnation, generationAndRole, counter - 1);
        boolean extendsLast = belongsTo(set, offset, incarnation, generationAndRole)
                && set[offset + TO] == counter - 1
                && !belongsTo(set, offset + WIDTH, incarnation, generationAndRole);
        return extendsLast ? offset + TO : -1;
    }

    /** Returns the union. If {@code b} is a proper superset of {@code a}, the result is {@code b} itself. */
    static long[] union(long[] a, long[] b) {
        if (containsAll(a, b)) {
            return a;
        }
        if (containsAll(b, a)) {
            return b;
        }
        AscendingBuilder out = new AscendingBuilder(Math.max(a.length, b.length));
        int i = 0;
        int j = 0;
        while (i < a.length || j < b.length) {
            boolean nextIsA = j == b.length
                    || (i < a.length
                            && isBefore(a, i, FROM, b[j + INCARNATION], b[j + GENERATION_AND_ROLE], b[j + FROM]));
            long[] set = nextIsA ? a : b;
            int offset = nextIsA ? i : j;
            out.add(set[offset + INCARNATION], set[offset + GENERATION_AND_ROLE], set[offset + FROM], set[offset + TO]);
            i += nextIsA ? WIDTH : 0;
            j += nextIsA ? 0 : WIDTH;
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
        AscendingBuilder out = new AscendingBuilder(WIDTH);
        int j = 0;
        for (int i = 0; i < a.length; i += WIDTH) {
            while (j < b.length && endsBefore(b, j, a, i)) {
                j += WIDTH;
            }
            long handledUpTo = a[i + FROM] - 1;
            for (int k = j; k < b.length && !endsBefore(a, i, b, k); k += WIDTH) {
                if (b[k + FROM] - 1 > handledUpTo) {
                    out.add(a[i + INCARNATION], a[i + GENERATION_AND_ROLE], handledUpTo + 1, b[k + FROM] - 1);
                }
                handledUpTo = b[k + TO];
            }
            if (handledUpTo < a[i + TO]) {
                out.add(a[i + INCARNATION], a[i + GENERATION_AND_ROLE], handledUpTo + 1, a[i + TO]);
            }
        }
        return out.toArray();
    }

    /** Writes a range at an offset unless {@code set} is null, and returns the offset of the next range. */
    static int put(long[] set, int offset, long incarnation, long generationAndRole, long from, long to) {
        if (set != null) {
            set[offset + INCARNATION] = incarnation;
            set[offset + GENERATION_AND_ROLE] = generationAndRole;
            set[offset + FROM] = from;
            set[offset + TO] = to;
        }
        return offset + WIDTH;
    }

    /** Returns true if every range starts at 1. */
    static boolean areBases(long[] set) {
        for (int offset = 0; offset < set.length; offset += WIDTH) {
            if (set[offset + FROM] != 1) {
                return false;
            }
        }
        return true;
    }

    /** Returns the ranges that start at 1. */
    static long[] bases(long[] set) {
        AscendingBuilder out = new AscendingBuilder(WIDTH);
        for (int offset = 0; offset < set.length; offset += WIDTH) {
            if (set[offset + FROM] == 1) {
                out.add(set[offset + INCARNATION], set[offset + GENERATION_AND_ROLE], 1, set[offset + TO]);
            }
        }
        return out.toArray();
    }

    /**
     * Returns the ranges of the actors that match the predicate. The predicate is called once per actor, with the
     * offset of its first range.
     */
    static long[] ofActors(long[] set, IntPredicate filter) {
        long[] kept = set;
        int length = 0;
        for (int offset = 0, next; offset < set.length; offset = next) {
            next = nextActor(set, offset);
            if (filter.test(offset)) {
                if (length < offset) {
                    kept = kept == set ? set.clone() : kept;
                    System.arraycopy(set, offset, kept, length, next - offset);
                }
                length += next - offset;
            }
        }
        return length == set.length ? set : Arrays.copyOf(kept, length);
    }

    /**
     * Builds a packed set from ranges that are added in ascending order of their first dots. The ranges may overlap.
     */
    static final class AscendingBuilder {

        private long[] set;
        private int length;

        /** Creates a builder with an initial capacity of {@code capacity} array elements. */
        AscendingBuilder(int capacity) {
            set = new long[capacity];
        }

        /** Returns true if a range that starts with this dot may be added next. */
        boolean accepts(long incarnation, long generationAndRole, long from) {
            return length == 0 || isBefore(set, length - WIDTH, FROM, incarnation, generationAndRole, from);
        }

        void add(long incarnation, long generationAndRole, long from, long to) {
            int last = length - WIDTH;
            if (belongsTo(set, last, incarnation, generationAndRole) && set[last + TO] >= from - 1) {
                set[last + TO] = Math.max(set[last + TO], to);
                return;
            }
            if (length == set.length) {
                set = Arrays.copyOf(set, 2 * length + WIDTH);
            }
            length = put(set, length, incarnation, generationAndRole, from, to);
        }

        /** Returns the packed set. The caller must not add ranges afterwards. */
        long[] toArray() {
            return length == set.length ? set : Arrays.copyOf(set, length);
        }
    }
}
