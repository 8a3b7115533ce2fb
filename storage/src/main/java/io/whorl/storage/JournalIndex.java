package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine.Cursor;
import io.whorl.core.spi.WriteBatch;
import io.whorl.storage.files.JournalPage;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An in-memory sorted index of the dot log entries that exist only in the {@link DotJournal}. An entry is represented
 * by a page and an offset instead of an object, because there may be a hundred thousand entries, and they live just
 * long enough for the garbage collector to copy them. Not thread-safe.
 */
final class JournalIndex {

    /**
     * The length of the key prefix that identifies a series: the replica id and the actor. The rest of the key is a
     * counter, and a new entry usually has the highest counter of its series.
     */
    private static final int SERIES_BYTES = JournalPage.KEY_BYTES - Long.BYTES;

    private final NavigableMap<byte[], DotSeries> seriesInOrder = new TreeMap<>(Arrays::compareUnsigned);
    private final Map<SeriesId, DotSeries> seriesById = new HashMap<>();

    /** The key of every lookup in {@link #seriesById}. It is never stored there. */
    private final SeriesId wanted = new SeriesId();

    /** The key prefix of a series, unpacked into primitives for use as a hash key. */
    private static final class SeriesId {
        private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

        private long first;
        private long second;
        private long third;
        private byte last;

        /** Sets this id to that of the key at the given index, and returns it. */
        SeriesId read(byte[] bytes, int index) {
            first = (long) LONGS.get(bytes, index);
            second = (long) LONGS.get(bytes, index + Long.BYTES);
            third = (long) LONGS.get(bytes, index + 2 * Long.BYTES);
            last = bytes[index + 3 * Long.BYTES];
            return this;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof SeriesId that
                    && first == that.first
                    && second == that.second
                    && third == that.third
                    && last == that.last;
        }

        @Override
        public int hashCode() {
            // A small multiplier would make neighbouring buckets and partitions collide.
            long multiplier = 0x9E3779B97F4A7C15L;
            return Long.hashCode((((first * multiplier + second) * multiplier + third) + last) * multiplier);
        }
    }

    /** A list of entries, sorted by key. */
    private static final class DotSeries {
        private static final int MAX_RESCAN_SIZE = 1_024;

        /** Smaller arrays are not shrunk, because a series grows again after each pruning. */
        private static final int MIN_SHRINKING_CAPACITY = 256;

        private JournalPage[] pages = new JournalPage[2];
        private int[] offsets = new int[2];
        private int size;

        // The next two bounds avoid reading the pages, which are unlikely to be in the CPU cache.
        /** An upper bound of the entries' counters, compared as unsigned numbers. */
        private long maxCounter;

        /** A lower bound of the positions of the entries' pages. */
        private long minPosition = Long.MAX_VALUE;

        /** Returns the number of entries that sort before the key, or the size if the key is null. */
        int countBefore(byte[] key) {
            return key == null ? size : countBefore(key, 0, key.length);
        }

        int countBefore(byte[] bytes, int from, int to) {
            int low = 0;
            int high = size;
            for (int middle = size - 1; low < high; middle = (low + high) >>> 1) {
                if (pages[middle].compare(offsets[middle], bytes, from, to) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        void put(JournalPage page, int offset) {
            int end = offset + JournalPage.KEY_BYTES;
            long counter = (long) SeriesId.LONGS.get(page.bytes(), offset + SERIES_BYTES);
            boolean isHighest = Long.compareUnsigned(counter, maxCounter) > 0;
            int index = isHighest ? size : countBefore(page.bytes(), offset, end);
            maxCounter = isHighest ? counter : maxCounter;
            minPosition = Math.min(minPosition, page.position());
            if (index == size || pages[index].compare(offsets[index], page.bytes(), offset, end) != 0) {
                shift(index, index + 1);
            } else if (pages[index].position() > page.position()) {
                return; // Concurrent batches can be indexed out of order, and recovery replays them by position.
            }
            pages[index] = page;
            offsets[index] = offset;
        }

        /** Returns the value of a key of this series, or null. */
        byte[] get(byte[] key) {
            // The counters usually have no gaps, so the distance from the highest one tells where the entry is.
            long distance = maxCounter - (long) SeriesId.LONGS.get(key, SERIES_BYTES);
            int index = distance >= 0 && distance < size ? size - 1 - (int) distance : size;
            if (!hasKeyAt(index, key)) {
                index = countBefore(key);
            }
            return hasKeyAt(index, key) ? pages[index].value(offsets[index]) : null;
        }

        private boolean hasKeyAt(int index, byte[] key) {
            return index < size && pages[index].compare(offsets[index], key, 0, key.length) == 0;
        }

        void remove(byte[] from, byte[] to) {
            shift(countBefore(to), countBefore(from));
            // For a large series, a stale lower bound is cheaper than a scan of all entries after every removal.
            if (size <= MAX_RESCAN_SIZE) {
                minPosition = Long.MAX_VALUE;
                for (int i = 0; i < size; i++) {
                    minPosition = Math.min(minPosition, pages[i].position());
                }
            }
        }

        void removeOlder(long position) {
            if (minPosition < position) {
                int kept = 0;
                for (int i = 0; i < size; i++) {
                    if (pages[i].position() >= position) {
                        pages[kept] = pages[i];
                        offsets[kept++] = offsets[i];
                    }
                }
                shift(size, kept);
                minPosition = position;
            }
        }

        /**
         * Shifts the entries that start at index {@code from} to index {@code to}. A shift to the left overwrites the
         * entries in between, and a shift to the right leaves a gap.
         */
        void shift(int from, int to) {
            int newSize = size + to - from;
            if (newSize > pages.length) {
                resize(2 * newSize);
            }
            System.arraycopy(pages, from, pages, to, size - from);
            System.arraycopy(offsets, from, offsets, to, size - from);
            if (newSize < size) {
                Arrays.fill(pages, newSize, size, null);
            }
            size = newSize;
            if (pages.length >= MIN_SHRINKING_CAPACITY && size < pages.length / 8) {
                resize(2 * size);
            }
        }

        private void resize(int capacity) {
            pages = Arrays.copyOf(pages, capacity);
            offsets = Arrays.copyOf(offsets, capacity);
        }

        void append(DotSeries other, int from, int to) {
            int index = size;
            shift(index, index + to - from);
            System.arraycopy(other.pages, from, pages, index, to - from);
            System.arraycopy(other.offsets, from, offsets, index, to - from);
        }
    }

    /** Adds the entry at the given offset of a page, replacing any entry with the same key. */
    void put(JournalPage page, int offset) {
        DotSeries series = seriesById.get(wanted.read(page.bytes(), offset));
        if (series == null) {
            series = new DotSeries();
            seriesById.put(new SeriesId().read(page.bytes(), offset), series);
            seriesInOrder.put(Arrays.copyOfRange(page.bytes(), offset, offset + SERIES_BYTES), series);
        }
        series.put(page, offset);
    }

    /** Returns the value of a key, or null if the index has no such entry. */
    byte[] get(byte[] key) {
        DotSeries series = key.length == JournalPage.KEY_BYTES ? seriesById.get(wanted.read(key, 0)) : null;
        return series == null ? null : series.get(key);
    }

    /** Removes the entries from {@code from} (inclusive) to {@code to} (exclusive). */
    void remove(byte[] from, byte[] to) {
        if (!isWithinOneSeries(from, to)) {
            removeFrom(overlapping(from, to), series -> series.remove(from, to));
            return;
        }
        // Pruning always removes such a range, which needs no search among the series.
        SeriesId id = wanted.read(from, 0);
        DotSeries series = seriesById.get(id);
        if (series != null) {
            series.remove(from, to);
            if (series.size == 0) {
                seriesById.remove(id);
                seriesInOrder.remove(Arrays.copyOf(from, SERIES_BYTES));
            }
        }
    }

    /** Returns true if the range is not empty, and all keys in it have the prefix of one series. */
    private static boolean isWithinOneSeries(byte[] from, byte[] to) {
        return Arrays.mismatch(from, to) >= SERIES_BYTES && Arrays.compareUnsigned(from, to) < 0;
    }

    /** Adds a put to the batch for each entry whose page precedes the position. */
    void copyOlder(long position, WriteBatch batch) {
        for (DotSeries series : seriesInOrder.values()) {
            for (int i = 0; i < series.size && series.minPosition < position; i++) {
                JournalPage page = series.pages[i];
                if (page.position() < position) {
                    batch.put(Space.DOTS, page.key(series.offsets[i]), page.value(series.offsets[i]));
                }
            }
        }
    }

    /** Removes the entries whose pages precede the position. */
    void removeOlder(long position) {
        removeFrom(seriesInOrder, series -> series.removeOlder(position));
    }

    private void removeFrom(Map<byte[], DotSeries> candidates, Consumer<DotSeries> removal) {
        for (Iterator<Map.Entry<byte[], DotSeries>> iterator =
                        candidates.entrySet().iterator();
                iterator.hasNext(); ) {
            Map.Entry<byte[], DotSeries> next = iterator.next();
            removal.accept(next.getValue());
            if (next.getValue().size == 0) {
                seriesById.remove(wanted.read(next.getKey(), 0));
                iterator.remove();
            }
        }
    }

    /**
     * Returns the series that may have keys from {@code from} (inclusive) to {@code to} (exclusive, or null for no
     * upper bound).
     */
    private Map<byte[], DotSeries> overlapping(byte[] from, byte[] to) {
        byte[] first = Arrays.copyOf(from, Math.min(from.length, SERIES_BYTES));
        if (to == null) {
            return seriesInOrder.tailMap(first);
        }
        return Arrays.compareUnsigned(from, to) < 0 ? seriesInOrder.subMap(first, to) : Map.of();
    }

    /**
     * Returns a cursor that merges a snapshot of this index with a cursor over older entries. Where keys are equal, the
     * entry of this index wins.
     */
    Cursor mergeWith(RocksCursor older, byte[] from, byte[] to) {
        DotSeries copy = new DotSeries();
        for (DotSeries series : overlapping(from, to).values()) {
            copy.append(series, series.countBefore(from), series.countBefore(to));
        }
        return copy.size == 0 ? older : new JournalMergeCursor(copy, older);
    }

    private static final class JournalMergeCursor implements Cursor {
        private final DotSeries recent;
        private final RocksCursor older;

        /** The index of the next recent entry. */
        private int next;

        /**
         * The key of the older entry that has been read but not consumed. Null if the older cursor must be advanced
         * first or is exhausted.
         */
        private byte[] olderKey;

        private boolean atRecent;

        JournalMergeCursor(DotSeries recent, RocksCursor older) {
            this.recent = recent;
            this.older = older;
        }

        @Override
        public boolean next() {
            older.requireOpen();
            if (olderKey == null && older.next()) {
                olderKey = older.key();
            }
            int order = next == recent.size
                    ? 1
                    : olderKey == null
                            ? -1
                            : recent.pages[next].compare(recent.offsets[next], olderKey, 0, olderKey.length);
            atRecent = order <= 0;
            boolean present = atRecent || olderKey != null;
            next += atRecent ? 1 : 0;
            olderKey = order < 0 ? olderKey : null;
            return present;
        }

        @Override
        public byte[] key() {
            older.requireOpen();
            return atRecent ? recent.pages[next - 1].key(recent.offsets[next - 1]) : older.key();
        }

        @Override
        public byte[] value() {
            older.requireOpen();
            return atRecent ? recent.pages[next - 1].value(recent.offsets[next - 1]) : older.value();
        }

        @Override
        public void close() {
            older.close();
        }
    }
}
