package io.whorl.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.CompositeKey;
import io.whorl.api.NodeClosedException;
import io.whorl.api.ReadOptions;
import io.whorl.api.RequestKind;
import io.whorl.testkit.simulation.Simulation;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries near caches as an application does, on nodes and through a client, on virtual time. */
class NearCacheTest {
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);

    private World world;
    private SimulatedCluster cluster;

    private void run(World.Task script) {
        VirtualTime.run(started -> {
            world = started;
            cluster = world.startCluster();
            script.run();
        });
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
    private <K> void warm(Bucket<K, String> cached, K key) throws InterruptedException {
        world.await(
                "the value is cached",
                () -> cached.get(key).orElseThrow() == cached.get(key).orElseThrow());
    }

    private <K> void cacheOldValue(Bucket<K, String> cached, K key) throws InterruptedException {
        cached.put(key, "old");
        warm(cached, key);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_writes_of_another_node_evict_values_and_absences(boolean client) {
        run(() -> {
            on(0).put("book", "10");
            Bucket<String, String> cached = (client
                            ? world.home().connect(cluster).bucket("prices", Codec.utf8(), Codec.utf8())
                            : on(1))
                    .cached(100, DAY);
            warm(cached, "book");
            assertThat(cached.get("pen")).isEmpty();

            on(2).putAll(Map.of("book", "11", "pen", "2"));
            world.await(
                    "the puts have arrived",
                    () -> cached.getAll(List.of("book", "pen")).equals(Map.of("book", "11", "pen", "2")));
            warm(cached, "book");
            on(2).delete("book");

            world.await("the delete has arrived", () -> !cached.containsKey("book"));
        });
    }

    @Test
    void hits_send_no_request_but_strict_handles_and_fetch_do() {
        run(() -> {
            on(0).put("book", "10");
            cluster.settle();
            Bucket<String, String> cached = on(1).cached(100, DAY);
            warm(cached, "book");

            assertThat(getsOf(() -> {
                        assertThat(cached.timeout(HOUR).get("book")).contains("10");
                        assertThat(Simulation.join(cached.async().get("book"))).contains("10");
                        assertThat(cached.containsKey("book")).isTrue();
                        assertThat(cached.computeIfAbsent("book", key -> "0")).isEqualTo("10");
                        assertThat(Simulation.join(cached.async().getAll(List.of("book"))))
                                .containsEntry("book", "10");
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
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reads_its_own_writes_by_every_path(boolean client) {
        run(() -> {
            Bucket<CompositeKey<String, String>, String> cached = (client
                            ? world.home().connect(cluster)
                            : cluster.node(1))
                    .bucket("lines", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.utf8())
                    .cached(100, DAY);
            CompositeKey<String, String> key = CompositeKey.of("order", "1");
            List<World.Task> puts = List.of(
                    () -> cached.put(key, "new"),
                    () -> cached.put(key, "new", cached.fetch(key).context()),
                    () -> Simulation.join(cached.async().put(key, "new")),
                    () -> cached.putAll(Map.of(key, "new")),
                    () -> cached.batch().put(key, "new").commit(),
                    () -> cached.update(key, old -> "new"),
                    () -> Simulation.join(cached.async().compute(key, old -> Optional.of("new"))),
                    () -> cached.strict().expireAfter(HOUR).async().sync().put(key, "new"));
            List<World.Task> deletes = List.of(
                    () -> cached.delete(key),
                    () -> cached.deleteAll(List.of(key)),
                    () -> cached.compute(key, old -> Optional.empty()),
                    () -> Simulation.join(cached.async().clear()),
                    () -> {
                        cached.touch(key, SHORT_TTL);
                        world.sleep(SHORT_TTL.multipliedBy(2));
                    });

            for (World.Task put : puts) {
                cacheOldValue(cached, key);
                put.run();
                assertThat(cached.get(key)).contains("new");
            }
            for (World.Task delete : deletes) {
                cacheOldValue(cached, key);
                delete.run();
                assertThat(cached.get(key)).isEmpty();
            }
        });
    }

    @Test
    void an_expired_value_is_not_returned() {
        run(() -> {
            on(0).put("book", "10", SHORT_TTL);
            Bucket<String, String> cached = on(1).cached(100, DAY);
            warm(cached, "book");

            world.sleep(SHORT_TTL);

            assertThat(cached.get("book")).isEmpty();
        });
    }

    @Test
    void keeps_no_more_than_its_entries_and_prefers_keys_with_hits() {
        run(() -> {
            on(1).put("hot", "v");
            cluster.settle();
            Bucket<String, String> cached = on(1).cached(10, DAY);
            warm(cached, "hot");
            List<String> cold = IntStream.range(0, 50).mapToObj(i -> "cold" + i).toList();

            for (String key : cold) {
                cached.get(key);
                assertThat(getsOf(() -> cached.get("hot"))).isZero();
            }

            assertThat(getsOf(() -> cached.getAll(cold))).isBetween(41L, 50L);
        });
    }

    @Test
    void callers_do_not_share_mutable_keys_or_values() {
        run(() -> {
            Bucket<byte[], byte[]> files = cluster.node(1).bucket("files", Codec.bytes(), Codec.bytes());
            byte[] key = {1};
            files.put(key, new byte[] {7});
            cluster.settle();
            Bucket<byte[], byte[]> cached = files.cached(10, DAY);
            world.await(
                    "the value is cached", () -> getsOf(() -> cached.get(key).orElseThrow()[0]++) == 0);
            key[0]++;

            assertThat(getsOf(() ->
                            assertThat(cached.get(new byte[] {1}).orElseThrow()).containsExactly(7)))
                    .isZero();
            assertThat(cached.get(key)).isEmpty();
        });
    }

    @Test
    void rejects_bad_arguments_and_a_closed_node() {
        run(() -> {
            Bucket<String, String> cached = on(1).cached(1, Duration.ofSeconds(Long.MAX_VALUE));
            assertThatThrownBy(() -> cached.cached(0, HOUR)).hasMessageContaining("entries was 0");
            assertThatThrownBy(() -> cached.cached(1, Duration.ZERO)).hasMessageContaining("atMost must be positive");
            cached.put("book", "10");
            warm(cached, "book");

            cluster.node(1).close();

            assertThatThrownBy(() -> cached.get("book"))
                    .isInstanceOf(NodeClosedException.class)
                    .hasMessageContaining("this node is closing or closed");
            assertThatThrownBy(() -> cached.cached(1, HOUR))
                    .isInstanceOf(NodeClosedException.class)
                    .hasMessageContaining("this node is closing or closed");
        });
    }
}
