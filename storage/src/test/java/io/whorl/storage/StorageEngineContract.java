package io.whorl.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageEngine.Cursor;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.ValuePrefix;
import io.whorl.core.spi.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The single-threaded contract that every {@link StorageEngine} must meet; {@link StorageEngineConcurrencyContract}
 * covers concurrent use. To test an engine, extend both classes and implement {@code open}.
 */
public abstract class StorageEngineContract {
    private static final byte[] START = {};
    private static final int SIZE_SAMPLES = 5;

    /** The engine under test. It is opened empty before each test and closed afterwards. */
    protected StorageEngine engine;

    /** Opens an empty engine. */
    protected abstract StorageEngine open() throws Exception;

    @BeforeEach
    void open_an_engine() throws Exception {
        engine = open();
    }

    @AfterEach
    void close_the_engine() {
        engine.close();
    }

    @Test
    void absent_keys_have_no_value() {
        assertThat(engine.get(Space.RECORDS, bytes("a"))).isNull();
        assertThat(entries(Space.DOTS, START, null)).isEmpty();
    }

    @Test
    void a_descending_scan_returns_the_entries_of_the_ascending_one_in_reverse() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            Space space = round % 2 == 0 ? Space.RECORDS : Space.DOTS;
            engine.apply(new WriteBatch().put(space, key(random), key(random)).delete(space, key(random)));
            byte[] from = round % 5 == 0 ? START : key(random);
            byte[] to = round % 7 == 0 ? null : key(random);
            List<String> expected = new ArrayList<>(entries(space, from, to));
            Collections.reverse(expected);
            try (Cursor cursor = engine.scanDescending(space, from, to)) {
                assertThat(remainingEntries(cursor)).isEqualTo(expected);
            }
        }
    }

    @Test
    void a_prefix_is_the_start_of_the_current_value() {
        byte[] key = bytes("a");
        Random random = new Random(1);
        for (int length : new int[] {100_000, 0, ValuePrefix.MAX_BYTES, ValuePrefix.MAX_BYTES + 1, 1_000}) {
            byte[] value = new byte[length];
            random.nextBytes(value);
            engine.apply(new WriteBatch().put(Space.RECORDS, key, value.clone()));
            assertPrefixOf(value, engine.getPrefix(Space.RECORDS, key));
            assertThat(engine.get(Space.RECORDS, key)).isEqualTo(value);
            assertPrefixOf(value, engine.getPrefix(Space.RECORDS, key));
            try (Cursor cursor = engine.scan(Space.RECORDS, START, null)) {
                assertThat(cursor.next()).isTrue();
                assertPrefixOf(value, cursor.valuePrefix());
                assertThat(cursor.valueLength()).isEqualTo(length);
            }
        }
        engine.apply(new WriteBatch().delete(Space.RECORDS, key));
        assertThat(engine.getPrefix(Space.RECORDS, key)).isNull();
    }

    private static void assertPrefixOf(byte[] value, ValuePrefix prefix) {
        assertThat(prefix.bytes())
                .isEqualTo(Arrays.copyOf(value, prefix.isWhole() ? value.length : prefix.bytes().length));
    }

    @Test
    void values_are_read_back_by_get_and_scan() {
        engine.apply(
                new WriteBatch().put(Space.RECORDS, bytes("a"), bytes("1")).put(Space.RECORDS, bytes("b"), bytes("2")));

        assertThat(engine.get(Space.RECORDS, bytes("a"))).isEqualTo(bytes("1"));
        assertThat(entries(Space.RECORDS, START, null)).containsExactly("a=1", "b=2");
    }

    @Test
    void estimates_the_size_of_a_range_within_a_factor_of_two() {
        Random random = new Random(7);
        for (int sample = 0; sample < SIZE_SAMPLES; sample++) {
            for (int i = 0; i < 2_000; i++) {
                byte[] value = new byte[1_000];
                random.nextBytes(value);
                String range = i % 4 == 0 ? "a" : "b";
                engine.apply(new WriteBatch().put(Space.RECORDS, bytes(sample + range + i), value));
            }
        }

        assertThat(medianEstimate(Space.RECORDS, "a", "b")).isBetween(250_000L, 1_000_000L);
        assertThat(medianEstimate(Space.RECORDS, "b", "c")).isBetween(750_000L, 3_000_000L);
        assertThat(medianEstimate(Space.RECORDS, "c", "d")).isLessThan(100_000L);
        assertThat(medianEstimate(Space.DOTS, "a", "c")).isLessThan(100_000L);
    }

    /**
     * Returns the median estimate of the equal ranges of all samples. RocksDB estimates a memtable from the random
     * heights of its skip list, so a single estimate is occasionally off by more than a factor of two.
     */
    private long medianEstimate(Space space, String from, String to) {
        return IntStream.range(0, SIZE_SAMPLES)
                .mapToLong(sample -> engine.approximateBytes(space, bytes(sample + from), bytes(sample + to)))
                .sorted()
                .toArray()[SIZE_SAMPLES / 2];
    }

    @Test
    void spaces_are_isolated_from_each_other() {
        WriteBatch batch = new WriteBatch();
        for (Space space : Space.values()) {
            batch.put(space, bytes("key"), bytes(space.name()));
        }
        engine.apply(batch);
        engine.apply(new WriteBatch().delete(Space.HINTS, bytes("key")));

        assertThat(engine.get(Space.RECORDS, bytes("key"))).isEqualTo(bytes("RECORDS"));
        assertThat(entries(Space.DOTS, START, null)).containsExactly("key=DOTS");
        assertThat(engine.get(Space.HINTS, bytes("key"))).isNull();
        assertThat(entries(Space.META, START, null)).containsExactly("key=META");
    }

    @Test
    void a_put_replaces_and_a_delete_removes() {
        engine.apply(new WriteBatch().put(Space.META, bytes("a"), bytes("1")));
        engine.apply(new WriteBatch().put(Space.META, bytes("a"), bytes("2")));
        assertThat(engine.get(Space.META, bytes("a"))).isEqualTo(bytes("2"));

        engine.apply(new WriteBatch().delete(Space.META, bytes("a")).delete(Space.META, bytes("absent")));
        assertThat(engine.get(Space.META, bytes("a"))).isNull();
    }

    @Test
    void the_changes_of_a_batch_are_applied_in_order() {
        engine.apply(new WriteBatch()
                .put(Space.META, bytes("a"), bytes("1"))
                .put(Space.META, bytes("a"), bytes("2"))
                .put(Space.META, bytes("b"), bytes("1"))
                .delete(Space.META, bytes("b"))
                .delete(Space.META, bytes("c"))
                .put(Space.META, bytes("c"), bytes("3"))
                .put(Space.META, bytes("d1"), bytes("4"))
                .deleteRange(Space.META, bytes("d"), bytes("e"))
                .put(Space.META, bytes("d2"), bytes("5")));

        assertThat(entries(Space.META, START, null)).containsExactly("a=2", "c=3", "d2=5");
    }

    @Test
    void an_empty_batch_changes_nothing() {
        engine.apply(new WriteBatch().put(Space.META, bytes("a"), bytes("1")));
        engine.apply(new WriteBatch());
        assertThat(entries(Space.META, START, null)).containsExactly("a=1");
    }

    @Test
    void supports_empty_keys_and_empty_values() {
        engine.apply(new WriteBatch().put(Space.META, START, bytes("x")).put(Space.META, bytes("a"), START));

        assertThat(engine.get(Space.META, START)).isEqualTo(bytes("x"));
        assertThat(engine.get(Space.META, bytes("a"))).isNotNull().isEmpty();
        assertThat(entries(Space.META, START, null)).containsExactly("=x", "a=");
    }

    @Test
    void supports_a_large_key_and_a_large_value() {
        byte[] key = new byte[70_000];
        byte[] value = new byte[3_000_000];
        new Random(1).nextBytes(key);
        new Random(2).nextBytes(value);
        engine.apply(new WriteBatch().put(Space.RECORDS, key, value.clone()));

        assertThat(engine.get(Space.RECORDS, key)).isEqualTo(value);
    }

    @Test
    void keys_are_ordered_as_unsigned_bytes() {
        List<byte[]> ordered = List.of(
                new byte[] {},
                new byte[] {0},
                new byte[] {0, 0},
                new byte[] {0, (byte) 0xFF},
                new byte[] {0x7F},
                new byte[] {(byte) 0x80},
                new byte[] {(byte) 0xFF},
                new byte[] {(byte) 0xFF, 0});
        for (int i = ordered.size() - 1; i >= 0; i--) {
            engine.apply(new WriteBatch().put(Space.DOTS, ordered.get(i).clone(), new byte[] {(byte) i}));
        }

        List<byte[]> actual = new ArrayList<>();
        try (Cursor cursor = engine.scan(Space.DOTS, START, null)) {
            while (cursor.next()) {
                actual.add(cursor.key());
            }
        }
        assertThat(actual).usingElementComparator(Arrays::compareUnsigned).containsExactlyElementsOf(ordered);
    }

    @Test
    void a_scan_includes_its_lower_bound_and_excludes_its_upper_bound() {
        engine.apply(letters());

        assertThat(entries(Space.RECORDS, bytes("b"), bytes("d"))).containsExactly("b=b", "c=c");
        assertThat(entries(Space.RECORDS, bytes("bb"), bytes("dd"))).containsExactly("c=c", "d=d");
        assertThat(entries(Space.RECORDS, bytes("d"), null)).containsExactly("d=d", "e=e");
        assertThat(entries(Space.RECORDS, bytes("f"), null)).isEmpty();
        assertThat(entries(Space.RECORDS, START, bytes("b"))).containsExactly("a=a");
    }

    @Test
    void a_scan_of_an_empty_or_inverted_range_returns_nothing() {
        engine.apply(letters());

        assertThat(entries(Space.RECORDS, bytes("b"), bytes("b"))).isEmpty();
        assertThat(entries(Space.RECORDS, bytes("d"), bytes("b"))).isEmpty();
        assertThat(entries(Space.RECORDS, START, START)).isEmpty();
    }

    @Test
    void an_exhausted_cursor_stays_exhausted() {
        engine.apply(letters());
        try (Cursor cursor = engine.scan(Space.RECORDS, bytes("e"), null)) {
            assertThat(cursor.next()).isTrue();
            assertThat(cursor.next()).isFalse();
            assertThat(cursor.next()).isFalse();
        }
    }

    @Test
    void a_scan_reads_from_a_snapshot() {
        engine.apply(letters());
        try (Cursor cursor = engine.scan(Space.RECORDS, START, null)) {
            engine.apply(new WriteBatch()
                    .put(Space.RECORDS, bytes("aa"), bytes("new"))
                    .put(Space.RECORDS, bytes("b"), bytes("changed"))
                    .delete(Space.RECORDS, bytes("c"))
                    .deleteRange(Space.RECORDS, bytes("d"), bytes("z")));

            assertThat(remainingEntries(cursor)).containsExactly("a=a", "b=b", "c=c", "d=d", "e=e");
        }
        assertThat(entries(Space.RECORDS, START, null)).containsExactly("a=a", "aa=new", "b=changed");
    }

    @Test
    void a_range_delete_includes_its_lower_bound_and_excludes_its_upper_bound() {
        engine.apply(letters());
        engine.apply(new WriteBatch().deleteRange(Space.RECORDS, bytes("b"), bytes("d")));

        assertThat(entries(Space.RECORDS, START, null)).containsExactly("a=a", "d=d", "e=e");
        assertThat(engine.get(Space.RECORDS, bytes("b"))).isNull();
    }

    @Test
    void a_range_delete_of_an_empty_or_inverted_range_removes_nothing() {
        engine.apply(letters());
        engine.apply(new WriteBatch()
                .deleteRange(Space.RECORDS, bytes("c"), bytes("c"))
                .deleteRange(Space.RECORDS, bytes("d"), bytes("a")));

        assertThat(entries(Space.RECORDS, START, null)).hasSize(5);
    }

    @Test
    void keys_can_be_put_again_after_a_range_delete() {
        engine.apply(letters());
        engine.apply(new WriteBatch().deleteRange(Space.RECORDS, bytes("a"), bytes("z")));
        engine.apply(new WriteBatch().put(Space.RECORDS, bytes("c"), bytes("again")));

        assertThat(entries(Space.RECORDS, START, null)).containsExactly("c=again");
    }

    @Test
    void a_cursor_has_an_entry_only_after_next_returned_true() {
        engine.apply(letters());
        try (Cursor cursor = engine.scan(Space.RECORDS, bytes("e"), null)) {
            assertThatThrownBy(cursor::key).isInstanceOf(IllegalStateException.class);
            assertThat(cursor.next()).isTrue();
            assertThat(cursor.key()).isEqualTo(bytes("e"));
            assertThat(cursor.next()).isFalse();
            assertThatThrownBy(cursor::value).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void returned_arrays_belong_to_the_caller() {
        engine.apply(new WriteBatch().put(Space.META, bytes("a"), bytes("1")));

        engine.get(Space.META, bytes("a"))[0] = 'X';
        try (Cursor cursor = engine.scan(Space.META, START, null)) {
            cursor.next();
            cursor.key()[0] = 'X';
            cursor.value()[0] = 'X';
        }

        assertThat(entries(Space.META, START, null)).containsExactly("a=1");
        assertThat(engine.get(Space.META, bytes("a"))).isEqualTo(bytes("1"));
    }

    @Test
    void the_caller_may_reuse_key_and_bound_arrays() {
        engine.apply(letters());
        byte[] key = bytes("a");
        byte[] from = bytes("b");
        byte[] to = bytes("d");

        assertThat(engine.get(Space.RECORDS, key)).isEqualTo(bytes("a"));
        try (Cursor cursor = engine.scan(Space.RECORDS, from, to)) {
            from[0] = 'd';
            to[0] = 'z';
            assertThat(remainingEntries(cursor)).containsExactly("b=b", "c=c");
        }

        assertThat(key).isEqualTo(bytes("a"));
    }

    @Test
    void matches_a_tree_map_under_random_batches() {
        for (long seed = 1; seed <= 5; seed++) {
            Random random = new Random(seed);
            TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
            engine.apply(new WriteBatch().deleteRange(Space.HINTS, START, new byte[] {(byte) 0xFF}));
            for (int step = 0; step < 300; step++) {
                WriteBatch batch = new WriteBatch();
                for (int change = random.nextInt(6); change >= 0; change--) {
                    changeBoth(random, model, batch);
                }
                engine.apply(batch);
            }
            byte[] from = key(random);
            byte[] to = key(random);
            assertThat(entries(Space.HINTS, START, null)).as("seed %d", seed).isEqualTo(texts(model));
            if (Arrays.compareUnsigned(from, to) <= 0) {
                assertThat(entries(Space.HINTS, from, to)).as("seed %d", seed).isEqualTo(texts(model.subMap(from, to)));
            }
        }
    }

    private static void changeBoth(Random random, TreeMap<byte[], byte[]> model, WriteBatch batch) {
        byte[] key = key(random);
        switch (random.nextInt(10)) {
            case 0 -> {
                byte[] to = key(random);
                batch.deleteRange(Space.HINTS, key, to);
                if (Arrays.compareUnsigned(key, to) < 0) {
                    model.subMap(key, to).clear();
                }
            }
            case 1, 2, 3 -> {
                batch.delete(Space.HINTS, key);
                model.remove(key);
            }
            default -> {
                byte[] value = key(random);
                batch.put(Space.HINTS, key, value);
                model.put(key, value);
            }
        }
    }

    @Test
    void a_sync_calls_its_completion_exactly_once() throws Exception {
        engine.apply(letters());
        CountingCompletion completion = new CountingCompletion();
        engine.sync(completion);
        completion.awaitOutcome();
        // A duplicate call would arrive before the completion of a later sync.
        CountingCompletion later = new CountingCompletion();
        engine.sync(later);
        later.awaitOutcome();

        assertThat(completion.successes()).isEqualTo(1);
        assertThat(completion.failures()).isEmpty();
    }

    @Test
    void syncs_requested_before_close_complete() throws Exception {
        List<CountingCompletion> completions = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            engine.apply(new WriteBatch().put(Space.META, bytes("k" + i), bytes("v")));
            CountingCompletion completion = new CountingCompletion();
            engine.sync(completion);
            completions.add(completion);
        }
        engine.close();

        assertThat(completions).allSatisfy(completion -> {
            assertThat(completion.successes()).isEqualTo(1);
            assertThat(completion.failures()).isEmpty();
        });
    }

    @Test
    void a_completion_may_close_the_engine() throws Exception {
        CountingCompletion completion = new CountingCompletion(engine::close);
        engine.sync(completion);
        completion.awaitOutcome();

        assertClosed(() -> engine.get(Space.META, bytes("a")));
    }

    @Test
    void close_may_be_called_repeatedly() {
        engine.close();
        engine.close();
        engine.close();
        assertClosed(() -> engine.apply(letters()));
    }

    @Test
    void every_use_after_close_throws() {
        engine.apply(letters());
        Cursor untouched = engine.scan(Space.RECORDS, START, null);
        Cursor started = engine.scan(Space.RECORDS, START, null);
        started.next();
        engine.close();

        assertClosed(() -> engine.get(Space.RECORDS, bytes("a")));
        assertClosed(() -> engine.scan(Space.RECORDS, START, null));
        assertClosed(() -> engine.apply(letters()));
        assertClosed(() -> engine.apply(new WriteBatch()));
        assertClosed(() -> engine.sync(new CountingCompletion()));
        assertClosed(untouched::next);
        assertClosed(started::next);
        assertClosed(started::key);
        assertClosed(started::value);
        untouched.close();
        started.close();
        started.close();
    }

    @Test
    void a_closed_cursor_throws_and_may_be_closed_again() {
        engine.apply(letters());
        Cursor cursor = engine.scan(Space.RECORDS, START, null);
        cursor.next();
        cursor.close();
        cursor.close();

        assertClosed(cursor::next);
        assertClosed(cursor::key);
        assertThat(engine.get(Space.RECORDS, bytes("a"))).isEqualTo(bytes("a"));
    }

    /** Asserts that the call fails with kind {@code CLOSED}. */
    protected static void assertClosed(ThrowingCallable use) {
        assertThatThrownBy(use)
                .isInstanceOfSatisfying(
                        StorageException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(StorageErrorType.CLOSED));
    }

    private static WriteBatch letters() {
        WriteBatch batch = new WriteBatch();
        for (String letter : List.of("e", "a", "d", "b", "c")) {
            batch.put(Space.RECORDS, bytes(letter), bytes(letter));
        }
        return batch;
    }

    private static byte[] key(Random random) {
        return bytes(String.valueOf(random.nextInt(120)));
    }

    private List<String> entries(Space space, byte[] from, byte[] to) {
        try (Cursor cursor = engine.scan(space, from, to)) {
            return remainingEntries(cursor);
        }
    }

    private static List<String> remainingEntries(Cursor cursor) {
        List<String> entries = new ArrayList<>();
        while (cursor.next()) {
            entries.add(new String(cursor.key(), UTF_8) + "=" + new String(cursor.value(), UTF_8));
        }
        return entries;
    }

    private static List<String> texts(Map<byte[], byte[]> entries) {
        return entries.entrySet().stream()
                .map(entry -> new String(entry.getKey(), UTF_8) + "=" + new String(entry.getValue(), UTF_8))
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
