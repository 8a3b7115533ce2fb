package io.whorl.product;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.NodeClosedException;
import io.whorl.api.ReadOptions;
import io.whorl.api.RequestKind;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries near caches as an application does, on nodes and through a client. */
class NearCacheTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final TestCluster cluster = TestCluster.builder(3).partitions(16).start();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private Bucket<String, String> on(int node) {
        return cluster.node(node).bucket("prices", Codec.utf8(), Codec.utf8());
    }

    /** Returns how many gets node 1 sends for the calls. */
    private long getsOf(Runnable calls) {
        long before = cluster.node(1).metrics().requests(RequestKind.GET).total();
        calls.run();
        return cluster.node(1).metrics().requests(RequestKind.GET).total() - before;
    }

    /** Reads until the value is cached, which a second read shows by returning the same object. */
    private static <K> void warm(Bucket<K, String> cached, K key) {
        await().until(() -> cached.get(key).orElseThrow() == cached.get(key).orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_writes_of_another_node_evict_values_and_absences(boolean client) {
        on(0).put("book", "10");
        Bucket<String, String> cached =
                (client ? cluster.client().bucket("prices", Codec.utf8(), Codec.utf8()) : on(1)).cached(100, DAY);
        warm(cached, "book");
        assertThat(cached.get("pen")).isEmpty();

        on(2).putAll(Map.of("book", "11", "pen", "2"));
        await().until(() -> cached.getAll(List.of("book", "pen")).equals(Map.of("book", "11", "pen", "2")));
        warm(cached, "book");
        on(2).delete("book");

        await().until(() -> !cached.containsKey("book"));
    }

    @Test
    void hits_send_no_request_but_strict_handles_and_fetch_do() {
        on(0).put("book", "10");
        cluster.awaitConvergence();
        Bucket<String, String> cached = on(1).cached(100, DAY);
        warm(cached, "book");

        assertThat(getsOf(() -> {
                    assertThat(cached.timeout(Waits.LIMIT).get("book")).contains("10");
                    assertThat(cached.async().get("book").join()).contains("10");
                    assertThat(cached.containsKey("book")).isTrue();
                    assertThat(cached.computeIfAbsent("book", key -> "0")).isEqualTo("10");
                    assertThat(cached.async().getAll(List.of("book")).join()).containsEntry("book", "10");
                    assertThat(on(1).cached(100, HOUR).get("book")).contains("10");
                }))
                .isZero();
        assertThat(getsOf(() -> {
                    cached.strict().get("book");
                    cached.with(ReadOptions.quorum(3)).get("book");
                    cached.fetch("book");
                    assertThat(cached.getAll(List.of("pen", "book"))).containsOnlyKeys("book");
                }))
                .isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reads_its_own_writes_by_every_path(boolean client) {
        Bucket<CompositeKey<String, String>, String> cached = (client ? cluster.client() : cluster.node(1))
                .bucket("lines", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.utf8())
                .cached(100, DAY);
        CompositeKey<String, String> key = CompositeKey.of("order", "1");
        List<Runnable> puts = List.of(
                () -> cached.put(key, "new"),
                () -> cached.put(key, "new", cached.fetch(key).context()),
                () -> cached.async().put(key, "new").join(),
                () -> cached.putAll(Map.of(key, "new")),
                () -> cached.batch().put(key, "new").commit(),
                () -> cached.update(key, old -> "new"),
                () -> cached.async().compute(key, old -> Optional.of("new")).join(),
                () -> cached.strict().expireAfter(HOUR).async().sync().put(key, "new"));
        List<Runnable> deletes = List.of(
                () -> cached.delete(key),
                () -> cached.deleteAll(List.of(key)),
                () -> cached.compute(key, old -> Optional.empty()),
                () -> cached.async().clear().join(),
                () -> {
                    cached.touch(key, HOUR);
                    cluster.advance(HOUR.multipliedBy(2));
                });
        Consumer<Runnable> afterCaching = write -> {
            cached.put(key, "old");
            warm(cached, key);
            write.run();
        };

        puts.forEach(afterCaching.andThen(write -> assertThat(cached.get(key)).contains("new")));
        deletes.forEach(
                afterCaching.andThen(write -> assertThat(cached.get(key)).isEmpty()));
    }

    @Test
    @Tag("slow")
    void a_read_that_overlaps_an_own_write_is_not_kept() {
        Bucket<String, Long> cached =
                cluster.node(1).bucket("counts", Codec.utf8(), Codec.int64()).cached(100, DAY);
        AtomicLong written = new AtomicLong();
        cached.put("k", 0L);
        ExecutorService threads = Executors.newFixedThreadPool(4);
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            readers.add(CompletableFuture.runAsync(
                    () -> {
                        while (!threads.isShutdown()) {
                            long atLeast = written.get();
                            assertThat(cached.get("k").orElseThrow()).isGreaterThanOrEqualTo(atLeast);
                            Thread.yield();
                        }
                    },
                    threads));
        }
        try {
            for (long value = 1; value <= 300; value++) {
                cached.put("k", value);
                written.set(value);
            }
        } finally {
            threads.shutdown();
        }
        readers.forEach(CompletableFuture::join);
    }

    @Test
    void an_expired_value_is_not_returned() {
        on(0).put("book", "10", HOUR);
        Bucket<String, String> cached = on(1).cached(100, DAY);
        warm(cached, "book");

        cluster.advance(HOUR.multipliedBy(2));

        assertThat(cached.get("book")).isEmpty();
    }

    @Test
    void keeps_no_more_than_its_entries_and_prefers_keys_with_hits() {
        on(1).put("hot", "v");
        cluster.awaitConvergence();
        Bucket<String, String> cached = on(1).cached(10, DAY);
        warm(cached, "hot");
        List<String> cold = IntStream.range(0, 50).mapToObj(i -> "cold" + i).toList();

        for (String key : cold) {
            cached.get(key);
            assertThat(getsOf(() -> cached.get("hot"))).isZero();
        }

        assertThat(getsOf(() -> cached.getAll(cold))).isBetween(41L, 50L);
    }

    @Test
    void callers_do_not_share_mutable_keys_or_values() {
        Bucket<byte[], byte[]> files = cluster.node(1).bucket("files", Codec.bytes(), Codec.bytes());
        byte[] key = {1};
        files.put(key, new byte[] {7});
        cluster.awaitConvergence();
        Bucket<byte[], byte[]> cached = files.cached(10, DAY);
        await().until(() -> getsOf(() -> cached.get(key).orElseThrow()[0]++) == 0);
        key[0]++;

        assertThat(getsOf(() ->
                        assertThat(cached.get(new byte[] {1}).orElseThrow()).containsExactly(7)))
                .isZero();
        assertThat(cached.get(key)).isEmpty();
    }

    @Test
    void rejects_bad_arguments_and_a_closed_node() {
        Bucket<String, String> cached = on(1).cached(1, Duration.ofSeconds(Long.MAX_VALUE));
        assertThatThrownBy(() -> cached.cached(0, HOUR)).hasMessageContaining("entries was 0");
        assertThatThrownBy(() -> cached.cached(1, Duration.ZERO)).hasMessageContaining("atMost must be positive");
        cached.put("book", "10");
        warm(cached, "book");

        cluster.stop(1);

        assertThatThrownBy(() -> cached.get("book"))
                .isInstanceOf(NodeClosedException.class)
                .hasMessageContaining("this node is closing or closed");
        assertThatThrownBy(() -> cached.cached(1, HOUR))
                .isInstanceOf(NodeClosedException.class)
                .hasMessageContaining("this node is closing or closed");
    }

    @Test
    @Tag("slow")
    void many_caches_share_one_thread_which_ends_when_their_handles_are_gone() {
        Bucket<String, String> bucket = cluster.node(1).bucket("dropped-handles", Codec.utf8(), Codec.utf8());
        List<Bucket<String, String>> handles = new ArrayList<>();
        IntStream.rangeClosed(1, 200).forEach(entries -> handles.add(bucket.cached(entries, HOUR)));
        assertThat(feedThreads()).isOne();

        handles.clear();
        await().pollInterval(Duration.ofMillis(500)).until(() -> {
            System.gc();
            return feedThreads() == 0;
        });

        bucket.put("book", "10");
        warm(bucket.cached(1, HOUR), "book");
    }

    private static long feedThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("whorl-changes-dropped-handles"))
                .count();
    }
}
