package io.whorl.docs;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CausalContext;
import io.whorl.api.Changes;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import io.whorl.api.Difference;
import io.whorl.api.KeyEvent;
import io.whorl.api.Lock;
import io.whorl.api.Subscription;
import io.whorl.api.Versioned;
import io.whorl.api.View;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples in docs/using/changes.md. */
class ChangeExamplesTest {

    private final TestCluster cluster = TestCluster.builder(3).partitions(16).start();
    private final Map<String, String> searchIndex = new ConcurrentHashMap<>();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private static Bucket<String, String> products(Whorl node) {
        return node.bucket("products", Codec.utf8(), Codec.utf8());
    }

    void index(Bucket<String, String> products, KeyEvent<String, String> event) {
        if (event instanceof KeyEvent.Changed<String, String> changed) {
            update(changed.key(), changed.now());
        } else if (event instanceof KeyEvent.Missed<String, String> missed) {
            for (String key : List.copyOf(searchIndex.keySet())) {
                if (missed.concerns().test(key)) {
                    update(key, products.fetch(key));
                }
            }
        }
    }

    void update(String key, Versioned<String> now) {
        if (now.isAbsent()) {
            searchIndex.remove(key);
        } else {
            searchIndex.put(key, now.values().get(0));
        }
    }

    Subscription resume(Whorl node, Changes<String, String> changes, String consumer) {
        Bucket<String, String> products = node.bucket("products", Codec.utf8(), Codec.utf8());
        Bucket<String, String> tokens = node.bucket("tokens", Codec.utf8(), Codec.utf8());
        Changes<String, String> rest = tokens.get(consumer).map(changes::after).orElse(changes.fromBeginning());
        return rest.subscribe(event -> {
            if (event instanceof KeyEvent.Reached<String, String> reached) {
                tokens.put(consumer, reached.token());
            } else {
                index(products, event);
            }
        });
    }

    void consumeIfFree(Whorl node, Bucket<String, String> products, int part) {
        String consumer = "indexer-" + part + "-of-4";
        Optional<Lock> lock = node.locks("consumers").tryAcquire(consumer, Duration.ofSeconds(10));
        if (lock.isPresent()) {
            try {
                Subscription subscription =
                        resume(node, products.changes().split(4).get(part), consumer);
                lock.get().lost().thenRun(subscription::close);
            } catch (RuntimeException e) {
                lock.get().close();
                throw e;
            }
        }
    }

    @Test
    void a_subscriber_keeps_an_index() {
        Bucket<String, String> products = products(cluster.node(0));
        products.put("book", "A book");

        Subscription subscription = products.changes().fromBeginning().subscribe(event -> index(products, event));

        await().until(() -> searchIndex.equals(Map.of("book", "A book")));
        products.delete("book");
        await().until(searchIndex::isEmpty);
        subscription.close();
    }

    @Test
    void after_missed_the_index_loses_deleted_keys_and_deleted_siblings() {
        cluster.node(0)
                .createBucket(
                        "products",
                        BucketOptions.builder().conflicts(Conflicts.SIBLINGS).build());
        Bucket<String, String> products = products(cluster.node(0));
        CausalContext absent = products.fetch("book").context();
        products.put("book", "kept", absent);
        CausalContext secondOnly = products.put("book", "deleted", absent);
        products.putAll(Map.of("pen", "A pen", "lamp", "A lamp"));
        for (String key : List.of("book", "pen", "lamp")) {
            index(products, new KeyEvent.Changed<>(key, products.fetch(key)));
        }
        assertThat(searchIndex).containsEntry("book", "deleted");
        products.delete("book", secondOnly);
        products.delete("pen");

        index(products, new KeyEvent.Missed<>(key -> true));

        assertThat(searchIndex).isEqualTo(Map.of("book", "kept", "lamp", "A lamp"));
    }

    @Test
    @Tag("slow")
    void another_instance_takes_over_the_parts_of_one_that_has_stopped() {
        Whorl node = cluster.node(0);
        node.defineBucket(
                "products",
                BucketOptions.builder().keepChanges(Duration.ofHours(1)).build());
        Bucket<String, String> products = products(node);
        products.putAll(Map.of("book", "A book", "pen", "A pen"));
        for (int part = 0; part < 4; part++) {
            consumeIfFree(cluster.node(1), products(cluster.node(1)), part);
        }
        Bucket<String, String> tokens = node.bucket("tokens", Codec.utf8(), Codec.utf8());
        await().until(() -> searchIndex.size() == 2 && tokens.scan().stream().count() == 4);

        cluster.stop(1);
        products.delete("pen");
        products.put("lamp", "A lamp");

        await().until(() -> {
            for (int part = 0; part < 4; part++) {
                consumeIfFree(node, products, part);
            }
            return searchIndex.equals(Map.of("book", "A book", "lamp", "A lamp"));
        });
    }

    @Test
    void a_view_has_an_index_and_reports_differences() {
        Whorl node = cluster.node(0);
        Bucket<String, String> cities = node.bucket("cities", Codec.utf8(), Codec.utf8());
        try (View<String, String> view = cities.view()) {
            Function<String, Map<String, String>> byCity = view.indexedBy(city -> city);
            List<Difference<String, String>> moves = new CopyOnWriteArrayList<>();
            view.subscribe(moves::add);

            cities.put("alice", "Oslo");
            view.awaitCurrent(Duration.ofSeconds(10));

            assertThat(view.asMap()).containsEntry("alice", "Oslo");
            assertThat(byCity.apply("Oslo")).containsOnlyKeys("alice");
            assertThat(moves.get(0).before()).isEmpty();
        }
    }

    @Test
    void a_near_cache_reads_its_own_writes() {
        Whorl node = cluster.node(0);
        Bucket<String, String> prices =
                node.bucket("prices", Codec.utf8(), Codec.utf8()).cached(10_000, Duration.ofMinutes(1));
        prices.put("book", "10");
        Optional<String> price = prices.get("book"); // asks the cluster; later gets are served from memory

        assertThat(price).contains("10");
    }
}
