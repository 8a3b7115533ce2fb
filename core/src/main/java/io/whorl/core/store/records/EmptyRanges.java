package io.whorl.core.store.records;

import io.whorl.core.spi.StorageEngine.Cursor;
import io.whorl.core.spi.ValuePrefix;
import io.whorl.core.version.ByteKey;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Remembers the key ranges in which a replica has only tombstones, so that its scans can jump over them.
 *
 * <p>RocksDB keeps a tombstone for each deleted key until a compaction removes it, and an iterator steps over
 * tombstones one by one. A look at the head of a queue would thus cost time for every element that was ever taken from
 * it. The remedy in RocksDB's wiki ("Implement Queue Service Using RocksDB") is to remember where each queue begins and
 * ends, and never to iterate beyond that. This class does so without knowing about queues: when a scan has stepped over
 * many tombstones between two keys, the range between those keys is remembered. A later scan that finds more tombstones
 * next to the range extends it, so each tombstone is visited about once.
 *
 * <p>Invariant: the storage engine has no record in a remembered range. It holds because a range comes from a scan
 * that ran while no change was staged, and every put of a record first takes its key out of the ranges. Forgetting a
 * range is always safe. Nothing is stored, so the first scan after a start steps over the tombstones again.
 *
 * <p>All keys are storage keys. Used on the replica's lane only.
 */
public final class EmptyRanges {
    /** Stepping over fewer tombstones costs about as much as the additional seek that would avoid them. */
    static final int MIN_TOMBSTONES = 64;

    /** The memory for one replica's ranges. It is enough for about a hundred with short keys. */
    static final int MAX_BYTES = 16 << 10;

    /** The number of ranges that are kept however long their keys are: what one put leaves of one range. */
    private static final int MIN_RANGES = 2;

    private static final int RANGE_OVERHEAD_BYTES = 112;

    /** The ranges, which do not overlap, by their first key. */
    private final NavigableMap<byte[], EmptyRange> ranges = new TreeMap<>(Arrays::compareUnsigned);

    private int bytes;
    private long uses;

    /**
     * Which part of a range is kept when a key is put into it. Either part may have the tombstones, so the first put
     * keeps both. Later puts keep only the outer parts; otherwise every put at the end of a queue would add a range.
     */
    private enum KeptPart {
        BOTH,
        LOWER,
        UPPER
    }

    /** The keys from {@code from} (inclusive) to {@code to} (exclusive). */
    private static final class EmptyRange {
        final byte[] from;
        final byte[] to;
        final KeptPart kept;
        long lastUse;

        EmptyRange(byte[] from, byte[] to, KeptPart kept, long lastUse) {
            this.from = from;
            this.to = to;
            this.kept = kept;
            this.lastUse = lastUse;
        }

        int bytes() {
            return RANGE_OVERHEAD_BYTES + from.length + to.length;
        }
    }

    /** Takes a key out of the ranges, because a record is about to be stored under it. */
    public void onPut(byte[] key) {
        EmptyRange range = ranges.isEmpty() ? null : containing(key);
        if (range == null) {
            return;
        }
        remove(range);
        if (range.kept != KeptPart.UPPER) {
            add(new EmptyRange(range.from, key, KeptPart.LOWER, range.lastUse));
        }
        if (range.kept != KeptPart.LOWER) {
            add(new EmptyRange(ByteKey.after(key), range.to, KeptPart.UPPER, range.lastUse));
        }
    }

    /**
     * Returns a cursor over the keys from {@code from} (inclusive) to {@code to} (exclusive) that avoids the remembered
     * ranges, and remembers those that it finds. The replica must not change while the cursor is open.
     *
     * @param open opens the engine's cursor between two bounds, in the direction of this scan
     */
    public Cursor scan(byte[] from, byte[] to, boolean descending, BiFunction<byte[], byte[], Cursor> open) {
        return new JumpingCursor(from, to, descending, open);
    }

    /** Returns the estimated heap size of the ranges. */
    int bytes() {
        return bytes;
    }

    private EmptyRange containing(byte[] key) {
        byte[] from = ranges.floorKey(key); // unlike floorEntry, this allocates nothing
        EmptyRange range = from == null ? null : ranges.get(from);
        return range != null && isBefore(key, range.to) ? range : null;
    }

    /** Remembers a range, merged with those that overlap or touch it. */
    private void remember(byte[] from, byte[] to) {
        byte[] mergedFrom = from;
        byte[] mergedTo = to;
        for (EmptyRange other = rangeOf(ranges.floorEntry(to));
                other != null && !isBefore(other.to, from);
                other = rangeOf(ranges.floorEntry(to))) {
            mergedFrom = min(mergedFrom, other.from);
            mergedTo = max(mergedTo, other.to);
            remove(other);
        }
        add(new EmptyRange(mergedFrom, mergedTo, KeptPart.BOTH, ++uses));
    }

    private void add(EmptyRange range) {
        if (isBefore(range.from, range.to)) {
            ranges.put(range.from, range);
            bytes += range.bytes();
        }
        while (bytes > MAX_BYTES && ranges.size() > MIN_RANGES) {
            remove(ranges.values().stream()
                    .min(Comparator.comparingLong(candidate -> candidate.lastUse))
                    .orElseThrow());
        }
    }

    private void remove(EmptyRange range) {
        ranges.remove(range.from);
        bytes -= range.bytes();
    }

    private static EmptyRange rangeOf(Map.Entry<byte[], EmptyRange> entry) {
        return entry == null ? null : entry.getValue();
    }

    private static boolean isBefore(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }

    private static byte[] min(byte[] a, byte[] b) {
        return isBefore(a, b) ? a : b;
    }

    private static byte[] max(byte[] a, byte[] b) {
        return isBefore(a, b) ? b : a;
    }

    /**
     * Reads the sections between the remembered ranges, each with its own cursor of the engine. That cursor's bound
     * keeps the engine from stepping into the next range.
     */
    private final class JumpingCursor implements Cursor {
        private final boolean descending;
        private final BiFunction<byte[], byte[], Cursor> open;

        // The part of the scan for which no section has been opened yet.
        private byte[] unopenedFrom;
        private byte[] unopenedTo;

        // The part of the scan that lies beyond the current key.
        private byte[] remainingFrom;
        private byte[] remainingTo;

        private Cursor section;
        private byte[] key;

        /** The number of ranges that the current call of {@link #next} has jumped over. */
        private int jumps;

        JumpingCursor(byte[] from, byte[] to, boolean descending, BiFunction<byte[], byte[], Cursor> open) {
            this.descending = descending;
            this.open = open;
            unopenedFrom = from;
            unopenedTo = to;
            remainingFrom = from;
            remainingTo = to;
        }

        @Override
        public boolean next() {
            long tombstones = 0;
            jumps = 0;
            key = null;
            while (key == null && (section != null || openSection())) {
                long before = section.tombstonesSkipped();
                key = section.next() ? section.key() : null;
                tombstones += section.tombstonesSkipped() - before;
                if (key == null) {
                    close();
                }
            }
            if (tombstones >= MIN_TOMBSTONES || jumps > 1 || (jumps == 1 && tombstones > 0)) {
                remember(
                        key != null && descending ? ByteKey.after(key) : remainingFrom,
                        key != null && !descending ? key : remainingTo);
            }
            if (key != null && descending) {
                remainingTo = key;
            } else if (key != null) {
                remainingFrom = ByteKey.after(key);
            }
            return key != null;
        }

        /** Jumps over the ranges that come next, and opens the section behind them. Returns false at the end. */
        private boolean openSection() {
            while (section == null && isBefore(unopenedFrom, unopenedTo)) {
                if (descending) {
                    advanceDown();
                } else {
                    advanceUp();
                }
            }
            return section != null;
        }

        private void advanceUp() {
            EmptyRange range = containing(unopenedFrom);
            if (range != null) {
                countJump(range);
                unopenedFrom = range.to;
            } else {
                byte[] nextRange = ranges.higherKey(unopenedFrom);
                byte[] end = nextRange == null ? unopenedTo : min(nextRange, unopenedTo);
                section = open.apply(unopenedFrom, end);
                unopenedFrom = end;
            }
        }

        private void advanceDown() {
            EmptyRange range = rangeOf(ranges.lowerEntry(unopenedTo));
            if (range != null && !isBefore(range.to, unopenedTo)) {
                countJump(range);
                unopenedTo = range.from;
            } else {
                byte[] start = range == null ? unopenedFrom : max(range.to, unopenedFrom);
                section = open.apply(start, unopenedTo);
                unopenedTo = start;
            }
        }

        private void countJump(EmptyRange range) {
            range.lastUse = ++uses;
            jumps++;
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return section.value();
        }

        @Override
        public ValuePrefix valuePrefix() {
            return section.valuePrefix();
        }

        @Override
        public int valueLength() {
            return section.valueLength();
        }

        @Override
        public void close() {
            if (section != null) {
                section.close();
                section = null;
            }
        }
    }
}
