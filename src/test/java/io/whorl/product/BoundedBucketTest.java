package io.whorl.product;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import io.whorl.api.ReadOptions;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests buckets with {@code maxBytes} as an application uses them. */
class BoundedBucketTest {

    /** With a key of 8 bytes and the overhead of 32, an entry with this value counts as 1,000 bytes. */
    private static final byte[] VALUE = new byte[960];

    private static WhorlBuilder builder() {
        return Whorl.builder().requestTimeout(Waits.LIMIT);
    }

    private static BucketOptions bounded(int entries) {
        return BucketOptions.builder()
                .conflicts(Conflicts.LAST_WRITE_WINS)
                .maxBytes(1_000L * entries)
                .build();
    }

    private static Bucket<Long, byte[]> pages(Whorl node) {
        return node.bucket("pages", Codec.int64(), Codec.bytes());
    }

    private static void fill(Bucket<Long, byte[]> bucket, long from, long to) {
        for (long key = from; key < to; key++) {
            bucket.put(key, VALUE);
        }
    }

    private static List<Long> keys(Bucket<Long, byte[]> bucket) {
        return bucket.scan().stream().map(Map.Entry::getKey).sorted().toList();
    }

    private static List<Long> awaitAtMost(int entries, Bucket<Long, byte[]> bucket) {
        return await().until(() -> keys(bucket), keys -> keys.size() <= entries);
    }

    /** A scan that overlaps an eviction can find few enough keys, and still some of the oldest. */
    private static void awaitNewest(int atLeast, int atMost, long lowestKey, Bucket<Long, byte[]> bucket) {
        await().untilAsserted(() ->
                assertThat(keys(bucket)).hasSizeBetween(atLeast, atMost).allMatch(key -> key >= lowestKey));
    }

    private static long evictions(Whorl node) {
        return node.metrics().counters().get("evictions");
    }

    @Test
    void the_oldest_writes_of_all_lanes_go_first_and_an_overwrite_renews_a_key() {
        try (Whorl node = builder().lanes(4).start()) {
            node.createBucket("pages", bounded(5));
            Bucket<Long, byte[]> pages = pages(node);
            fill(pages, 0, 5);
            pages.put(0L, VALUE);
            fill(pages, 5, 7);
            assertThat(awaitAtMost(5, pages)).containsExactly(0L, 3L, 4L, 5L, 6L);
            await().until(() -> evictions(node) == 2);

            pages.delete(3L);
            pages.put(7L, VALUE);
            assertThat(keys(pages)).containsExactly(0L, 4L, 5L, 6L, 7L);
        }
    }

    @ParameterizedTest
    @EnumSource(Conflicts.class)
    void expired_values_go_before_older_ones_that_are_alive(Conflicts conflicts) {
        try (TestCluster cluster = TestCluster.start(1)) {
            cluster.node(0)
                    .createBucket(
                            "pages",
                            bounded(40).toBuilder().conflicts(conflicts).build());
            Bucket<Long, byte[]> pages = pages(cluster.node(0));
            fill(pages, 0, 5);
            fill(pages.expireAfter(Duration.ofDays(1)), 5, 10);
            fill(pages.expireAfter(Duration.ofHours(1)), 10, 40);
            // Values that expired a minute ago could be swept, which would leave nothing to evict.
            cluster.advance(Duration.ofHours(1).plusSeconds(10));
            fill(pages, 40, 60);

            await().until(() -> evictions(cluster.node(0)) >= 20);
            assertThat(keys(pages)).hasSize(30);
        }
    }

    @Test
    void a_value_above_the_bound_is_evicted_and_displaces_nothing() {
        try (Whorl node = builder().lanes(2).start()) {
            node.createBucket("pages", bounded(5));
            Bucket<Long, byte[]> pages = pages(node);
            fill(pages, 0, 3);
            pages.put(98L, new byte[5_001]);
            // A round that is still in flight would count the next value, but would not have listed it.
            assertThat(awaitAtMost(3, pages)).containsExactly(0L, 1L, 2L);

            pages.put(99L, new byte[100_000]);
            assertThat(awaitAtMost(3, pages)).containsExactly(0L, 1L, 2L);
        }
    }

    @Test
    @Tag("slow")
    void many_writers_never_take_a_node_to_twice_its_bound() {
        ExecutorService threads = Executors.newFixedThreadPool(64);
        // A scan sees the one partition at one instant.
        try (Whorl node = builder().partitions(1).lanes(1).start()) {
            node.createBucket("pages", bounded(10));
            Bucket<Long, byte[]> pages = pages(node);
            CompletableFuture<Void> writers = CompletableFuture.allOf(IntStream.range(0, 64)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> fill(pages, 300L * i, 300L * (i + 1)), threads))
                    .toArray(CompletableFuture<?>[]::new));
            do {
                assertThat(pages.scan().page().entries()).hasSizeLessThanOrEqualTo(20);
            } while (!writers.isDone());
            writers.join();
            assertThat(awaitAtMost(10, pages)).hasSize(10);
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    @Tag("slow")
    void a_bound_can_be_added_lowered_and_removed_through_a_client() {
        try (TestCluster cluster = TestCluster.start(3)) {
            WhorlClient client = cluster.client();
            client.createBucket("pages", bounded(1).toBuilder().unbounded().build());
            Bucket<Long, byte[]> pages = client.bucket("pages", Codec.int64(), Codec.bytes());
            fill(pages, 0, 400);

            client.defineBucket("pages", bounded(160));
            assertThat(client.buckets().get("pages")).isEqualTo(bounded(160));
            awaitNewest(131, 160, 220, pages);

            client.defineBucket("pages", bounded(4));
            assertThat(awaitAtMost(4, pages)).contains(399L);

            client.defineBucket("pages", bounded(1).toBuilder().unbounded().build());
            cluster.awaitConvergence();
            fill(pages, 400, 450);
            cluster.awaitConvergence();
            assertThat(keys(pages)).hasSizeGreaterThan(50);
        }
    }

    @Test
    @Tag("slow")
    void the_bound_holds_while_a_node_is_down_and_after_all_have_restarted() {
        try (TestCluster cluster = TestCluster.builder(3).onRocksDb().start()) {
            cluster.node(0).createBucket("pages", bounded(100));
            fill(pages(cluster.node(0)), 0, 150);
            cluster.crash(2);
            fill(pages(cluster.node(1)), 150, 600);
            awaitNewest(81, 100, 480, pages(cluster.node(0)));

            cluster.restart(2);
            cluster.awaitConvergence();
            for (int node = 0; node < 3; node++) {
                cluster.crash(node);
                cluster.restart(node);
            }
            fill(pages(cluster.node(2)), 600, 650);
            awaitAtMost(100, pages(cluster.node(2)));
            cluster.awaitConvergence();
            List<Long> kept = keys(pages(cluster.node(2)).with(ReadOptions.quorum(1)));
            assertThat(kept).hasSizeBetween(80, 100).allMatch(key -> key >= 530);
        }
    }

    @Test
    @Tag("slow")
    void a_bucket_with_more_keys_than_are_listed_in_memory_still_evicts_the_oldest() {
        try (Whorl node = builder().start()) {
            // An entry counts as 41 bytes, so the bucket holds 80,000. A node lists 65,536.
            node.createBucket(
                    "pages", BucketOptions.builder().maxBytes(41L * 80_000).build());
            Bucket<Long, byte[]> pages = pages(node);
            byte[] small = new byte[1];
            for (long key = 0; key < 170_000; key++) {
                pages.put(key, small);
            }
            awaitNewest(75_000, 80_000, 89_000, pages);
        }
    }

    @Test
    void the_examples_of_the_manual_create_and_lower_a_bound() {
        try (Whorl node = builder().start()) {
            BucketOptions options = BucketOptions.builder()
                    .conflicts(Conflicts.LAST_WRITE_WINS)
                    .maxBytes(64L << 20)
                    .build();
            node.createBucket("pages", options);
            node.defineBucket("pages", options.toBuilder().maxBytes(16L << 20).build());
            assertThat(pages(node).options().maxBytes()).hasValue(16L << 20);
        }
    }
}
