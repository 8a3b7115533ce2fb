package io.whorl.core.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.spi.StorageEngine.Cursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the jumps over tombstones against a map that keeps every deleted key. */
class EmptyRangesTest {
    private static final int END = Integer.MAX_VALUE;

    private final EmptyRanges ranges = new EmptyRanges();
    /** Maps each key that was ever put to whether it still exists. */
    private final NavigableMap<byte[], Boolean> stored = new TreeMap<>(Arrays::compareUnsigned);

    private long tombstonesVisited;
    private int cursorsOpened;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void a_scan_returns_the_existing_keys_whatever_was_put_deleted_and_scanned_before(int seed) {
        Random random = new Random(seed);
        for (int step = 0; step < 3_000; step++) {
            int from = random.nextInt(2_000);
            int to = from + random.nextInt(600);
            switch (random.nextInt(5)) {
                case 0 -> put(from);
                case 1 -> putAndDelete(from, from + random.nextInt(3 * EmptyRanges.MIN_TOMBSTONES));
                default -> {
                    boolean descending = random.nextBoolean();
                    int limit = 1 + random.nextInt(6);
                    List<Integer> expected = section(key(from), key(to), descending).entrySet().stream()
                            .filter(Map.Entry::getValue)
                            .map(entry -> number(entry.getKey()))
                            .limit(limit)
                            .toList();
                    assertThat(scan(from, to, descending, limit)).isEqualTo(expected);
                }
            }
        }
    }

    @Test
    void a_queue_that_runs_empty_after_every_element_visits_each_tombstone_about_once() {
        putAndDelete(0, 1_000);
        for (int i = 1_000; i < 3_000; i++) {
            assertThat(scan(0, END, false, 10)).isEmpty();
            put(i);
            assertThat(scan(0, END, false, 10)).containsExactly(i);
            delete(i);
        }
        assertThat(tombstonesVisited).isLessThanOrEqualTo(3_000);
        assertThat(cursorsOpened).isLessThanOrEqualTo(2 * 2_000);
    }

    @Test
    void tombstones_behind_an_element_that_stays_at_the_head_are_jumped_over() {
        put(0);
        putAndDelete(1, 1_000);
        put(1_000);
        scan(0, END, false, 2);
        tombstonesVisited = 0;
        assertThat(scan(0, END, false, 2)).containsExactly(0, 1_000);
        assertThat(scan(0, END, true, 2)).containsExactly(1_000, 0);
        assertThat(tombstonesVisited).isZero();
    }

    @Test
    void many_puts_into_a_range_do_not_displace_the_part_with_the_tombstones() {
        putAndDelete(0, 1_000);
        scan(0, END, true, 1);
        for (int i = 1_000; i < 2_000; i++) {
            put(i);
            assertThat(scan(0, END, true, 1)).containsExactly(i);
        }
        tombstonesVisited = 0;
        assertThat(scan(0, END, false, 1)).containsExactly(1_000);
        assertThat(tombstonesVisited).isZero();
    }

    @Test
    void the_memory_is_bounded_and_a_range_in_use_stays() {
        int length = EmptyRanges.MIN_TOMBSTONES;
        for (int start = 0; start < 500 * 2 * length; start += 2 * length) {
            putAndDelete(start, start + length);
            scan(start, start + length, false, 1);
            tombstonesVisited = 0;
            scan(0, length, false, 1);
            assertThat(tombstonesVisited).isZero();
        }
        assertThat(ranges.bytes()).isBetween(EmptyRanges.MAX_BYTES / 2, EmptyRanges.MAX_BYTES);
    }

    private void put(int number) {
        ranges.onPut(key(number));
        stored.put(key(number), true);
    }

    private void delete(int number) {
        stored.put(key(number), false);
    }

    private void putAndDelete(int from, int to) {
        for (int number = from; number < to; number++) {
            put(number);
            delete(number);
        }
    }

    private List<Integer> scan(int from, int to, boolean descending, int limit) {
        List<Integer> found = new ArrayList<>();
        try (Cursor cursor = ranges.scan(
                key(from), key(to), descending, (first, end) -> new TombstoneCursor(section(first, end, descending)))) {
            while (found.size() < limit && cursor.next()) {
                found.add(number(cursor.key()));
            }
        }
        return found;
    }

    private NavigableMap<byte[], Boolean> section(byte[] from, byte[] to, boolean descending) {
        NavigableMap<byte[], Boolean> section = stored.subMap(from, true, to, false);
        return descending ? section.descendingMap() : section;
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static int number(byte[] key) {
        return ByteBuffer.wrap(key).getInt();
    }

    private final class TombstoneCursor implements Cursor {
        private final Iterator<Map.Entry<byte[], Boolean>> entries;
        private byte[] key;

        TombstoneCursor(Map<byte[], Boolean> section) {
            entries = section.entrySet().iterator();
            cursorsOpened++;
        }

        @Override
        public boolean next() {
            while (entries.hasNext()) {
                Map.Entry<byte[], Boolean> entry = entries.next();
                if (entry.getValue()) {
                    key = entry.getKey();
                    return true;
                }
                tombstonesVisited++;
            }
            return false;
        }

        @Override
        public long tombstonesSkipped() {
            return tombstonesVisited;
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return key;
        }

        @Override
        public void close() {}
    }
}
