package io.whorl.product;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.api.Lock;
import io.whorl.api.Locks;
import io.whorl.api.Registers;
import io.whorl.api.Sets;
import io.whorl.api.StorageFullException;
import io.whorl.support.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node without a data directory at the limit of its data. */
class FullMemoryTest {
    private static final int LIMIT = 2 << 20;

    /** A full node has no space for a value of this size, although it would fit into the reserve. */
    private static final int LARGE_VALUE_BYTES = 100_000;

    /** Writes until a put is rejected, and returns the number of keys written. */
    private static long fill(Bucket<Long, byte[]> bucket, int valueSize) {
        for (long key = 0; key < LIMIT; key++) {
            try {
                bucket.put(key, new byte[valueSize]);
            } catch (StorageFullException e) {
                assertThat(e).hasMessageContaining("maxInMemoryBytes");
                return key;
            }
        }
        throw new AssertionError("no put was rejected");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10_000})
    @Tag("slow")
    void a_full_node_rejects_puts_serves_reads_and_deletes_and_resumes(int valueSize) {
        try (Whorl node = Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .partitions(8)
                .maxInMemoryBytes(LIMIT)
                .start()) {
            Bucket<Long, byte[]> bucket = node.bucket("pages", Codec.int64(), Codec.bytes());
            long keys = fill(bucket, valueSize);
            assertThat(keys * (valueSize + 100)).isBetween(LIMIT / 4L, (long) LIMIT);
            assertThat(bucket.get(keys)).isEmpty();
            assertThat(bucket.get(0L)).isPresent();

            for (long key = 0; key < keys / 2; key++) {
                bucket.delete(key);
            }
            await().ignoreException(StorageFullException.class)
                    .until(() -> bucket.put(keys, new byte[valueSize]) != null);
            assertThat(bucket.get(keys)).isPresent();
        }
    }

    @Test
    @Tag("slow")
    void a_full_node_rejects_new_registers_and_locks_and_lets_an_owner_keep_its_lock() {
        try (Whorl node = Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .partitions(8)
                .maxInMemoryBytes(LIMIT)
                .start()) {
            Registers<String, byte[]> seats = node.registers("seats", Codec.utf8(), Codec.bytes());
            long version =
                    seats.putIfAbsent("1A", new byte[1]).current().orElseThrow().version();
            Locks jobs = node.locks("jobs");
            Lock lock = jobs.tryAcquire("held", Duration.ofSeconds(15)).orElseThrow();
            Registers<String, byte[]> storedLocks = node.registers("jobs", Codec.utf8(), Codec.bytes());
            fill(node.bucket("pages", Codec.int64(), Codec.bytes()), 10_000);
            long lockVersion = storedLocks.get("held").orElseThrow().version();

            assertThatThrownBy(() -> seats.putIfAbsent("1B", new byte[LARGE_VALUE_BYTES]))
                    .isInstanceOf(StorageFullException.class)
                    .hasMessageContaining("its limit is 2097152");
            assertThatThrownBy(() -> seats.replace("1A", version, new byte[LARGE_VALUE_BYTES]))
                    .isInstanceOf(StorageFullException.class)
                    .hasMessageContaining("its limit is 2097152");
            assertThatThrownBy(() -> {
                        for (int i = 0; i < LIMIT; i++) {
                            jobs.tryAcquire("job-" + i, Duration.ofHours(1));
                        }
                    })
                    .isInstanceOf(StorageFullException.class)
                    .hasMessageContaining("its limit is 2097152");

            await().until(() -> storedLocks.get("held").orElseThrow().version() > lockVersion);
            assertThat(lock.lost().toCompletableFuture()).isNotDone();
            assertThat(seats.get("1B")).isEmpty();
            assertThat(seats.remove("1A", version).applied()).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void a_full_node_accepts_every_kind_of_delete_however_many_there_are() {
        try (Whorl node = start(1)) {
            Sets<String, Long> tags = node.sets("tags", Codec.utf8(), Codec.int64());
            tags.addAll("a", List.of(1L, 2L, 3L));
            Counters<String> views = node.counters("views", Codec.utf8());
            views.add("a", 1);
            Registers<String, byte[]> seats = node.registers("seats", Codec.utf8(), Codec.bytes());
            long version =
                    seats.putIfAbsent("1A", new byte[1]).current().orElseThrow().version();
            Lock lock =
                    node.locks("jobs").tryAcquire("held", Duration.ofHours(1)).orElseThrow();
            Registers<String, byte[]> storedLocks = node.registers("jobs", Codec.utf8(), Codec.bytes());
            node.createBucket(
                    "pages",
                    BucketOptions.builder().keepChanges(Duration.ofHours(1)).build());
            Bucket<Long, byte[]> pages = bucket(node, "pages");
            fill(pages, 10_000);

            pages.deleteAll(LongStream.range(-30_000, 0).boxed().toList());
            tags.remove("a", 1L);
            assertThat(tags.size("a")).isEqualTo(2);
            tags.clear("a");
            views.delete("a");
            lock.close();

            assertThat(tags.size("a")).isZero();
            assertThat(views.get("a")).isZero();
            assertThat(seats.remove("1A", version).applied()).isTrue();
            assertThat(storedLocks.get("held")).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void kept_changes_and_the_expiries_of_replaced_values_do_not_fill_a_node() {
        try (Whorl node = start(1)) {
            node.createBucket(
                    "sessions",
                    BucketOptions.builder().keepChanges(Duration.ofHours(1)).build());
            Bucket<Long, byte[]> sessions = bucket(node, "sessions");
            for (int minutes = 1; minutes <= 300; minutes++) {
                sessions.expireAfter(Duration.ofMinutes(60 + minutes)).putAll(entries(0, 100, 8));
            }
            assertThat(sessions.scan().count()).isEqualTo(100);
            assertThat(node.metrics().counters()).containsEntry("storage_filled", 0L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    @Tag("slow")
    void caches_give_way_to_each_other_and_to_all_other_writes(int lanes) {
        try (Whorl node = start(lanes)) {
            List<Bucket<Long, byte[]>> caches = new ArrayList<>();
            for (String name : List.of("small", "first", "second")) {
                node.createBucket(
                        name, BucketOptions.builder().maxBytes(64L << 20).build());
                caches.add(bucket(node, name).expireAfter(Duration.ofHours(1)));
            }
            caches.get(0).putAll(entries(0, 10, 8));
            for (Bucket<Long, byte[]> cache : caches.subList(1, 3)) {
                for (long key = 0; key < 15_000; key += 100) {
                    cache.putAll(entries(key, 100, 8));
                }
            }
            assertThat(caches.get(0).scan().count()).isEqualTo(10);
            for (Bucket<Long, byte[]> cache : caches.subList(1, 3)) {
                assertThat(cache.get(0L)).isEmpty();
                assertThat(cache.get(14_999L)).isPresent();
            }

            Bucket<Long, byte[]> orders = bucket(node, "orders");
            orders.put(-1L, new byte[LIMIT / 5]);
            orders.delete(-1L);
            assertThat(fill(orders, 10_000) * 10_000).isGreaterThan(LIMIT * 2 / 3);
        }
    }

    private static Whorl start(int lanes) {
        return Whorl.builder()
                .partitions(8)
                .lanes(lanes)
                .requestTimeout(Duration.ofMinutes(1))
                .maxInMemoryBytes(LIMIT)
                .start();
    }

    private static Bucket<Long, byte[]> bucket(Whorl node, String name) {
        return node.bucket(name, Codec.int64(), Codec.bytes());
    }

    private static Map<Long, byte[]> entries(long firstKey, int count, int valueSize) {
        return LongStream.range(firstKey, firstKey + count)
                .boxed()
                .collect(Collectors.toMap(key -> key, key -> new byte[valueSize]));
    }

    @Test
    void a_limit_below_one_mebibyte_is_rejected() {
        assertThatThrownBy(() -> Whorl.builder().maxInMemoryBytes(64).start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("maxInMemoryBytes");
    }
}
