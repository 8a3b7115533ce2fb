package io.whorl.core.version;

import io.whorl.core.version.MalformedBytesException.MalformationType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * The table of retired incarnations, each with the number of the retirement that retired it. Once an incarnation is
 * retired, every replica of a partition has seen all of its events for that partition.
 *
 * <p>A {@link DotSet} that is "retired through r" contains all dots of the incarnations whose retirement number is at
 * most r. This table resolves which incarnations those are.
 *
 * <p>The table is immutable and is part of the cluster state. It only grows, by retirements with higher numbers, so
 * every later table gives the same answer for a number that this one knows. Each incarnation costs 8 bytes encoded and
 * 16 bytes in memory. After ten thousand restarts of nodes that wrote, the encoding is 80 KB.
 */
public final class RetiredIncarnations {
    private static final RetiredIncarnations NONE = new RetiredIncarnations(new long[0], new long[0], 0);
    private static final int MIN_RETIREMENT_BYTES = 2 + Long.BYTES;

    private final long latestNumber;

    /** The entries of this table or of a later one; see {@link #shareMemoryWith}. */
    private volatile AtomicReference<TableEntries> shared;

    /**
     * @param incarnations in ascending unsigned order
     * @param numbers the retirement number of each incarnation
     */
    private record TableEntries(long[] incarnations, long[] numbers, long latestNumber) {
        TableEntries upTo(long number) {
            if (number >= latestNumber) {
                return this;
            }
            int[] kept = IntStream.range(0, numbers.length)
                    .filter(i -> numbers[i] <= number)
                    .toArray();
            return new TableEntries(
                    Arrays.stream(kept).mapToLong(i -> incarnations[i]).toArray(),
                    Arrays.stream(kept).mapToLong(i -> numbers[i]).toArray(),
                    number);
        }

        boolean beginsWith(TableEntries earlier) {
            TableEntries beginning = upTo(earlier.latestNumber);
            return Arrays.equals(beginning.incarnations, earlier.incarnations)
                    && Arrays.equals(beginning.numbers, earlier.numbers);
        }
    }

    private RetiredIncarnations(long[] incarnations, long[] numbers, long latestNumber) {
        this.shared = new AtomicReference<>(new TableEntries(incarnations, numbers, latestNumber));
        this.latestNumber = latestNumber;
    }

    private TableEntries entries() {
        return shared.get().upTo(latestNumber);
    }

    /**
     * Lets this table and its predecessors use the same arrays, if one continues the other. No table's contents change. Every
     * long-lived dot set would otherwise keep the whole table of its epoch in memory.
     */
    public void shareMemoryWith(RetiredIncarnations earlier) {
        AtomicReference<TableEntries> common = earlier.shared;
        if (common == shared || this == NONE || earlier == NONE) {
            return;
        }
        TableEntries theirs = common.get();
        TableEntries own = entries();
        if (theirs.beginsWith(own) || (own.beginsWith(theirs) && common.compareAndSet(theirs, own))) {
            shared = common;
        }
    }

    /** Returns the empty table. */
    public static RetiredIncarnations none() {
        return NONE;
    }

    /** Returns the number of the latest retirement, or 0 if there has been none. */
    public long latestNumber() {
        return latestNumber;
    }

    /** Returns the number of retired incarnations. */
    public int size() {
        return entries().incarnations.length;
    }

    /** Returns the number of the retirement that retired an incarnation, or 0 if it is not retired. */
    public long retirementOf(long incarnation) {
        TableEntries all = shared.get();
        int index = indexOf(all.incarnations, incarnation);
        return index < 0 || all.numbers[index] > latestNumber ? 0 : all.numbers[index];
    }

    /** Returns true if the incarnation's retirement number is at most {@code asOf}. */
    public boolean isRetired(long incarnation, long asOf) {
        long number = retirementOf(incarnation);
        return number != 0 && number <= asOf;
    }

    /** Returns true if the table contains a retirement with this number. */
    public boolean hasRetirement(long number) {
        for (long candidate : entries().numbers) {
            if (candidate == number) {
                return true;
            }
        }
        return false;
    }

    /** Returns a value that identifies the incarnations of one retirement; 0 if there is no such retirement. */
    public long fingerprintOf(long number) {
        TableEntries own = entries();
        return IntStream.range(0, own.numbers.length)
                .filter(i -> own.numbers[i] == number)
                .mapToLong(i -> own.incarnations[i])
                .sum();
    }

    /**
     * Returns this table with one more retirement. Incarnations that are already retired keep their number.
     *
     * @throws IllegalArgumentException if the number is not above {@link #latestNumber}
     */
    public RetiredIncarnations with(long number, Collection<Long> retired) {
        if (number <= latestNumber) {
            throw new IllegalArgumentException(
                    "retirement number must be above " + latestNumber + ", but was " + number);
        }
        TreeSet<Long> added = new TreeSet<>(Long::compareUnsigned);
        for (long incarnation : retired) {
            if (retirementOf(incarnation) == 0) {
                added.add(incarnation);
            }
        }
        if (added.isEmpty()) {
            return this;
        }
        TableEntries own = entries();
        long[] incarnations = own.incarnations;
        long[] numbers = own.numbers;
        long[] mergedIncarnations = new long[incarnations.length + added.size()];
        long[] mergedNumbers = new long[mergedIncarnations.length];
        int i = 0;
        int size = 0;
        for (long incarnation : added) {
            while (i < incarnations.length && Long.compareUnsigned(incarnations[i], incarnation) < 0) {
                mergedIncarnations[size] = incarnations[i];
                mergedNumbers[size++] = numbers[i++];
            }
            mergedIncarnations[size] = incarnation;
            mergedNumbers[size++] = number;
        }
        System.arraycopy(incarnations, i, mergedIncarnations, size, incarnations.length - i);
        System.arraycopy(numbers, i, mergedNumbers, size, incarnations.length - i);
        return new RetiredIncarnations(mergedIncarnations, mergedNumbers, number);
    }

    private static int indexOf(long[] incarnations, long incarnation) {
        int low = 0;
        int high = incarnations.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Long.compareUnsigned(incarnations[middle], incarnation);
            if (order == 0) {
                return middle;
            }
            low = order < 0 ? middle + 1 : low;
            high = order < 0 ? high : middle - 1;
        }
        return -1;
    }

    /**
     * Writes the table.
     *
     * <pre>
     * table      = varint retirements | retirement … ascending by number
     * retirement = varint (number - previous number - 1) | varint (incarnations - 1)
     *            | i64 incarnation … in ascending unsigned order
     * </pre>
     */
    public void write(ByteWriter out) {
        TableEntries own = entries();
        long[] incarnations = own.incarnations;
        long[] numbers = own.numbers;
        TreeMap<Long, List<Long>> retirements = new TreeMap<>();
        for (int i = 0; i < incarnations.length; i++) {
            retirements.computeIfAbsent(numbers[i], first -> new ArrayList<>()).add(incarnations[i]);
        }
        out.varint(retirements.size());
        long last = 0;
        for (long number : retirements.keySet()) {
            List<Long> retired = retirements.get(number);
            out.varint(number - last - 1).varint(retired.size() - 1);
            retired.forEach(out::i64);
            last = number;
        }
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws MalformedBytesException if the bytes are not a canonical encoding
     */
    public static RetiredIncarnations read(ByteReader in) {
        int retirements = in.count(MIN_RETIREMENT_BYTES, "retirements");
        TreeMap<Long, Long> table = new TreeMap<>(Long::compareUnsigned);
        long number = 0;
        for (int i = 0; i < retirements; i++) {
            number += 1 + in.varint(Long.MAX_VALUE - 1 - number, "a retirement number");
            int startOffset = in.offset();
            long more = in.varint(Integer.MAX_VALUE, "a count of further incarnations");
            if (more + 1 > in.remaining() / Long.BYTES) {
                throw new MalformedBytesException(
                        MalformationType.TOO_SHORT,
                        (more + 1) + " incarnations",
                        startOffset,
                        "at most what the remaining bytes can hold");
            }
            long previous = 0;
            for (long k = 0; k <= more; k++) {
                int offset = in.offset();
                long incarnation = in.i64();
                boolean ascends = k == 0 || Long.compareUnsigned(previous, incarnation) < 0;
                if (!ascends || table.put(incarnation, number) != null) {
                    throw new MalformedBytesException(
                            MalformationType.NOT_CANONICAL,
                            "incarnation " + Long.toHexString(incarnation),
                            offset,
                            "distinct incarnations in ascending order");
                }
                previous = incarnation;
            }
        }
        return table.isEmpty()
                ? NONE
                : new RetiredIncarnations(toArray(table.keySet()), toArray(table.values()), number);
    }

    private static long[] toArray(Collection<Long> values) {
        return values.stream().mapToLong(Long::longValue).toArray();
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof RetiredIncarnations that
                        && latestNumber == that.latestNumber
                        && entries().beginsWith(that.entries()));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(latestNumber);
    }

    @Override
    public String toString() {
        return size() + " incarnations retired through " + latestNumber;
    }
}
