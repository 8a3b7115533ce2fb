package io.whorl.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch.PutEntry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordCacheTest {
    private static final long BATCH = 1;
    private static final CacheSegment.LengthLimits LIMITS = new CacheSegment.LengthLimits(512, 128);

    @Test
    void never_returns_a_stale_value_or_exceeds_its_size_limit() {
        long hits = 0;
        long prefixHits = 0;
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            long bound = 1L << (8 + random.nextInt(14));
            int maxFullLength = random.nextInt(200);
            RecordCache cache = new RecordCache(
                    bound, seed, new CacheSegment.LengthLimits(maxFullLength, random.nextInt(maxFullLength + 1)));
            Map<ByteBuffer, byte[]> model = new HashMap<>();
            for (int step = 0; step < 5_000; step++) {
                byte[] key = key(random.nextInt(200));
                int hash = cache.hash(key);
                switch (random.nextInt(8)) {
                    case 0, 1, 2 -> {
                        byte[] value = new byte[random.nextInt(random.nextInt(20) == 0 ? 3_000 : 150)];
                        random.nextBytes(value);
                        cache.beginChange(key, hash, BATCH);
                        cache.endChange(key, hash, BATCH, entry(key, value));
                        model.put(ByteBuffer.wrap(key), value);
                    }
                    case 3 -> {
                        cache.beginChange(key, hash, BATCH);
                        cache.endChange(key, hash, BATCH, null);
                        model.remove(ByteBuffer.wrap(key));
                    }
                    case 4 -> {
                        long version = cache.version(hash);
                        byte[] stored = model.get(ByteBuffer.wrap(key));
                        if (stored != null) {
                            cache.putIfUnchanged(key, hash, stored, version);
                        }
                    }
                    case 5 -> {
                        byte[] prefix = cache.readPrefix(key, hash, Arrays::copyOfRange);
                        if (prefix != null) {
                            prefixHits++;
                            assertThat(Arrays.copyOf(model.get(ByteBuffer.wrap(key)), prefix.length))
                                    .describedAs("seed %d, step %d", seed, step)
                                    .isEqualTo(prefix);
                        }
                    }
                    default -> {
                        byte[] value = cache.get(key, hash);
                        if (value != null) {
                            hits++;
                            assertThat(value)
                                    .describedAs("seed %d, step %d", seed, step)
                                    .isEqualTo(model.get(ByteBuffer.wrap(key)));
                        }
                    }
                }
                if (random.nextInt(2_000) == 0) {
                    cache.clear();
                }
                assertThat(cache.bytes()).isLessThanOrEqualTo(bound);
            }
        }
        assertThat(hits).isGreaterThan(5_000);
        assertThat(prefixHits).isGreaterThan(5_000);
    }

    @Test
    void a_frequently_read_entry_survives_eviction() {
        RecordCache cache = new RecordCache(64 << 10, 1, LIMITS);
        for (int i = 0; i < 5_000; i++) {
            put(cache, key(i), new byte[100]);
            assertThat(cache.get(key(0), cache.hash(key(0)))).isNotNull();
        }
        assertThat(cache.get(key(1), cache.hash(key(1)))).isNull();
        assertThat(cache.get(key(4_999), cache.hash(key(4_999)))).isNotNull();
    }

    @Test
    void retains_all_entries_that_fit() {
        RecordCache cache = new RecordCache(8 << 20, 1, LIMITS);
        int entries = 20_000;
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < entries; i++) {
                put(cache, key(i), new byte[130 + round]);
            }
        }
        int hits = 0;
        for (int i = 0; i < entries; i++) {
            hits += cache.get(key(i), cache.hash(key(i))) == null ? 0 : 1;
        }
        assertThat(hits).isEqualTo(entries);
        assertThat(cache.hits()).isEqualTo(entries);
    }

    @Test
    void values_that_grow_by_a_byte_cause_no_evictions() {
        RecordCache cache = new RecordCache(1 << 20, 1, LIMITS);
        int entries = 4_500;
        int length = 130 - key(0).length;
        for (int i = 0; i < entries; i++) {
            put(cache, key(i), new byte[length]);
        }
        for (int i = entries / 4; i < entries; i++) {
            put(cache, key(i), new byte[length + 1]);
        }
        for (int i = 0; i < entries; i++) {
            assertThat(cache.get(key(i), cache.hash(key(i)))).as("entry %d", i).isNotNull();
        }
    }

    @Test
    void a_large_value_does_not_evict_all_others() {
        RecordCache cache = new RecordCache(64 << 10, 1, LIMITS);
        put(cache, key(1), new byte[100]);
        put(cache, key(2), new byte[60 << 10]);
        assertThat(cache.get(key(1), cache.hash(key(1)))).hasSize(100);
        assertThat(cache.get(key(2), cache.hash(key(2)))).isNull();
    }

    @Test
    void caches_only_the_prefix_of_a_long_value_until_it_is_read() {
        RecordCache cache = new RecordCache(1 << 20, 1, LIMITS);
        byte[] value = new byte[1_000];
        new Random(1).nextBytes(value);
        byte[] key = key(1);
        int hash = cache.hash(key);
        put(cache, key, value);
        assertThat(cache.get(key, hash)).isNull();
        assertThat(cache.<byte[]>readPrefix(key, hash, Arrays::copyOfRange)).isEqualTo(Arrays.copyOf(value, 128));
        cache.putIfUnchanged(key, hash, value, cache.version(hash));
        assertThat(cache.<byte[]>readPrefix(key, hash, Arrays::copyOfRange))
                .as("a value that was read from storage may be corrupt")
                .isNull();
        assertThat(cache.get(key, hash)).isEqualTo(value);
        put(cache, key, value);
        assertThat(cache.get(key, hash))
                .as("the value was read before this write")
                .isEqualTo(value);
        put(cache, key, value);
        put(cache, key, value);
        assertThat(cache.get(key, hash))
                .as("the value was not read between two writes")
                .isNull();
    }

    @Test
    void concurrent_changes_of_different_keys_do_not_invalidate_each_other() {
        RecordCache cache = new RecordCache(64 << 10, 1, LIMITS);
        for (int i = 0; i < 100; i++) {
            cache.beginChange(key(i), cache.hash(key(i)), BATCH);
        }
        for (int i = 0; i < 100; i++) {
            cache.endChange(key(i), cache.hash(key(i)), BATCH, entry(key(i), new byte[i]));
        }
        for (int i = 0; i < 100; i++) {
            assertThat(cache.get(key(i), cache.hash(key(i)))).hasSize(i);
        }
    }

    @Test
    void does_not_cache_a_key_after_overlapping_changes() {
        RecordCache cache = new RecordCache(64 << 10, 1, LIMITS);
        byte[] key = key(1);
        int hash = cache.hash(key);
        for (int order = 0; order < 2; order++) {
            long[] batches = {1, 2};
            cache.beginChange(key, hash, batches[0]);
            cache.beginChange(key, hash, batches[1]);
            cache.endChange(key, hash, batches[order], entry(key, new byte[order]));
            assertThat(cache.get(key, hash)).isNull();
            cache.endChange(key, hash, batches[1 - order], entry(key, new byte[1 - order]));
            assertThat(cache.get(key, hash)).isNull();
        }
        put(cache, key, new byte[7]);
        assertThat(cache.get(key, hash)).hasSize(7);
    }

    @Test
    void allocates_no_memory_while_empty() {
        assertThat(new RecordCache(32 << 20, 1, LIMITS).bytes()).isZero();
    }

    @Test
    void caches_only_the_last_value_that_a_batch_has_for_a_key() {
        RecordCache cache = new RecordCache(64 << 10, 1, LIMITS);
        byte[] key = key(1);
        int hash = cache.hash(key);
        cache.beginChange(key, hash, BATCH);
        cache.beginChange(key, hash, BATCH);
        cache.putIfUnchanged(key, hash, new byte[9], cache.version(hash));

        cache.endChange(key, hash, BATCH, entry(key, new byte[1]));
        assertThat(cache.get(key, hash)).isNull();
        cache.endChange(key, hash, BATCH, entry(key, new byte[2]));
        assertThat(cache.get(key, hash)).hasSize(2);
    }

    private static PutEntry entry(byte[] key, byte[] value) {
        return new PutEntry(Space.RECORDS, key, value);
    }

    private static void put(RecordCache cache, byte[] key, byte[] value) {
        int hash = cache.hash(key);
        cache.beginChange(key, hash, BATCH);
        cache.endChange(key, hash, BATCH, entry(key, value));
    }

    private static byte[] key(int number) {
        return ("key-" + number).getBytes(StandardCharsets.UTF_8);
    }
}
