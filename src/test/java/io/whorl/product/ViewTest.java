package io.whorl.product;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.BucketMismatchException;
import io.whorl.api.BucketOptions;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.CodecException;
import io.whorl.api.CompositeKey;
import io.whorl.api.Conflicts;
import io.whorl.api.Difference;
import io.whorl.api.NodeClosedException;
import io.whorl.api.View;
import io.whorl.api.ViewTooLargeException;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries views as an application does, on nodes and through a client. */
class ViewTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final TestCluster cluster = TestCluster.builder(3).partitions(16).start();
    private final List<Difference<String, String>> differences = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private Bucket<String, String> on(int node) {
        return cluster.node(node).bucket("cities", Codec.utf8(), Codec.utf8());
    }

    private Bucket<String, String> follower(boolean client) {
        on(0);
        return client ? cluster.client().bucket("cities", Codec.utf8(), Codec.utf8()) : on(1);
    }

    private static Map<String, String> entries(String prefix, int count, String value) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> prefix + i, i -> value));
    }

    private static Difference<String, String> changed(String key, String before, String after) {
        return new Difference<>(key, Optional.ofNullable(before), Optional.ofNullable(after), false);
    }

    private static Difference<String, String> expired(String key, String before) {
        return new Difference<>(key, Optional.of(before), Optional.empty(), true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_map_the_indexes_and_the_subscribers_follow_the_bucket(boolean client) {
        on(0).putAll(Map.of("alice", "Oslo", "bob", "Oslo", "carol", "Rome"));
        View<String, String> view = follower(client).view();
        Function<String, Map<String, String>> byCity = view.indexedBy(city -> city);
        Map<String, String> inOslo = byCity.apply("Oslo");
        view.subscribe(differences::add);
        assertThat(inOslo).containsOnlyKeys("alice", "bob");
        cluster.awaitConvergence(); // a put through a replica that lacks the old value would briefly add a sibling

        on(2).put("alice", "Rome");
        on(2).delete("bob");
        on(2).put("carol", "Rome");
        on(2).touch("carol", HOUR);
        on(2).put("dave", "Oslo");
        view.awaitCurrent(Waits.LIMIT);

        assertThat(view.asMap()).isEqualTo(Map.of("alice", "Rome", "carol", "Rome", "dave", "Oslo"));
        assertThat(inOslo).containsOnlyKeys("dave");
        assertThat(byCity.apply("Rome").keySet().stream()).containsExactlyInAnyOrder("alice", "carol");
        assertThat(byCity.apply("Lima")).isEmpty();
        assertThat(differences)
                .containsExactlyInAnyOrder(
                        changed("alice", "Oslo", "Rome"), changed("bob", "Oslo", null), changed("dave", null, "Oslo"));
        assertThatThrownBy(() -> view.asMap().remove("erin")).isInstanceOf(UnsupportedOperationException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_value_is_hidden_at_its_expiry_and_the_event_follows(boolean client) throws Exception {
        on(0).put("early", "Oslo", HOUR);
        on(0).put("late", "Oslo", HOUR);
        on(0).touch("late", HOUR.multipliedBy(3));
        View<String, String> view = follower(client).view();
        Map<String, String> inOslo = view.<String>indexedBy(city -> city).apply("Oslo");
        BlockingQueue<Difference<String, String>> events = new LinkedBlockingQueue<>();
        view.subscribe(events::add);

        cluster.advance(HOUR.multipliedBy(2));
        assertThat(view.asMap().get("early")).isNull();
        assertThat(view.asMap()).hasSize(1).containsOnlyKeys("late");
        assertThat(inOslo).hasSize(1).containsOnlyKeys("late");
        assertThat(events.poll(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(expired("early", "Oslo"));

        cluster.advance(HOUR.multipliedBy(2));
        on(0).put("late", "Rome");
        view.awaitCurrent(Waits.LIMIT);
        assertThat(events).containsExactly(expired("late", "Oslo"), changed("late", null, "Rome"));
    }

    @Test
    void siblings_are_resolved_and_expire_one_by_one() {
        cluster.node(0)
                .createBucket(
                        "cities",
                        BucketOptions.builder().conflicts(Conflicts.SIBLINGS).build());
        CausalContext absent = on(0).fetch("alice").context();
        on(0).put("alice", "Oslo", absent);
        on(0).expireAfter(HOUR).put("alice", "Rome", absent);
        View<String, String> view = on(1).resolvedBy(
                        cities -> cities.stream().sorted().collect(Collectors.joining("+")))
                .view();
        view.subscribe(differences::add);
        assertThat(view.asMap()).containsEntry("alice", "Oslo+Rome");

        cluster.advance(HOUR.multipliedBy(2));

        assertThat(view.asMap()).containsEntry("alice", "Oslo");
        view.awaitCurrent(Waits.LIMIT);
        assertThat(differences).containsExactly(changed("alice", "Oslo+Rome", "Oslo"));
    }

    @Test
    void keys_and_terms_without_value_equality_are_compared_by_content() {
        Bucket<CompositeKey<String, byte[]>, byte[]> files =
                cluster.node(0).bucket("files", Codec.composite(Codec.utf8(), Codec.bytes()), Codec.bytes());
        files.put(CompositeKey.of("alice", new byte[] {1}), new byte[] {1});
        files.put(CompositeKey.of("alice", new byte[] {2}), new byte[] {2});
        files.put(CompositeKey.of("bob", new byte[] {1}), new byte[] {3});
        View<CompositeKey<String, byte[]>, byte[]> view =
                files.changes().prefix(CompositeKey.of("alice")).view();
        Function<byte[], Map<CompositeKey<String, byte[]>, byte[]>> byContent = view.indexedBy(content -> content);

        files.put(CompositeKey.of("alice", new byte[] {1}), new byte[] {3});
        files.delete(CompositeKey.of("alice", new byte[] {2}));
        view.awaitCurrent(Waits.LIMIT);

        assertThat(view.asMap()).hasSize(1);
        assertThat(view.asMap().get(CompositeKey.of("alice", new byte[] {1}))).containsExactly(3);
        assertThat(view.asMap().get(CompositeKey.of("alice"))).isNull();
        assertThat(byContent.apply(new byte[] {3})).hasSize(1);
        assertThat(byContent.apply(new byte[] {1})).isEmpty();
    }

    @Test
    void a_value_that_cannot_be_decoded_or_indexed_affects_only_its_key() {
        Bucket<String, Long> numbers = cluster.node(1).bucket("cities", Codec.utf8(), Codec.int64());
        on(0).put("text", "Oslo");
        assertThatThrownBy(numbers::view)
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("could not decode a value");

        numbers.putAll(Map.of("zero", 0L, "two", 2L));
        View<String, Long> view = numbers.view();

        assertThat(view.asMap()).containsOnlyKeys("zero", "two");
        assertThat(view.<Long>indexedBy(number -> 10 / number).apply(5L)).containsOnlyKeys("two");
    }

    @Test
    void a_view_that_outgrows_its_bound_fails_with_a_clear_error() {
        on(0).putAll(entries("k", 30, "v"));
        assertThatThrownBy(() -> on(1).changes().view(1_000))
                .isInstanceOf(ViewTooLargeException.class)
                .hasMessageContainingAll("'cities'", "1000 bytes", "view(maxBytes)");

        View<String, String> view = on(1).changes().view(10_000);
        assertThatThrownBy(() -> view.indexedBy(city -> city))
                .isInstanceOf(ViewTooLargeException.class)
                .hasMessageContaining("exceeds its memory bound of 10000 bytes");
        for (int round = 0; round < 3; round++) {
            on(0).putAll(entries("k", 30, "v" + round));
            view.awaitCurrent(Waits.LIMIT);
        }
        on(0).put("large", "v".repeat(10_000));

        assertThatThrownBy(() -> view.awaitCurrent(Waits.LIMIT))
                .isInstanceOf(ViewTooLargeException.class)
                .hasMessageContaining("exceeds its memory bound of 10000 bytes");
        assertThatThrownBy(() -> view.asMap().get("k0"))
                .isInstanceOf(ViewTooLargeException.class)
                .hasMessageContaining("exceeds its memory bound of 10000 bytes");
        assertThatThrownBy(() -> view.asMap().size())
                .isInstanceOf(ViewTooLargeException.class)
                .hasMessageContaining("exceeds its memory bound of 10000 bytes");
    }

    @Test
    @Tag("slow")
    void the_evictions_of_a_bounded_bucket_reach_views_and_near_caches() {
        cluster.node(0)
                .createBucket(
                        "cities",
                        BucketOptions.builder()
                                .conflicts(Conflicts.LAST_WRITE_WINS)
                                .maxBytes(50_000)
                                .build());
        on(0).put("oldest", "v".repeat(10_000));
        View<String, String> view = on(1).view();
        Bucket<String, String> cached = on(1).cached(10, HOUR);
        assertThat(cached.get("oldest")).isPresent();

        entries("k", 20, "v".repeat(10_000)).forEach(on(0)::put);

        await().until(() -> !view.asMap().containsKey("oldest") && !cached.containsKey("oldest"));
    }

    @Test
    void a_view_keeps_its_contents_when_it_or_its_node_is_closed() {
        on(0).put("alice", "Oslo");
        View<String, String> closed = on(0).view();
        View<String, String> stopped = on(1).view();

        closed.close();
        cluster.stop(1);
        on(0).put("alice", "Rome");

        assertThat(closed.asMap()).isEqualTo(stopped.asMap()).isEqualTo(Map.of("alice", "Oslo"));
        assertThatThrownBy(() -> closed.awaitCurrent(Waits.LIMIT))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("the view of bucket 'cities' is closed");
        assertThatThrownBy(() -> stopped.awaitCurrent(Waits.LIMIT))
                .isInstanceOf(NodeClosedException.class)
                .hasMessageMatching(".* (has stopped|is closing or closed)");
        assertThatThrownBy(() -> stopped.subscribe(differences::add))
                .isInstanceOf(NodeClosedException.class)
                .hasMessageMatching(".* (has stopped|is closing or closed)");
    }

    @Test
    void the_view_of_a_dropped_bucket_becomes_empty() throws Exception {
        on(0).put("alice", "Oslo");
        View<String, String> view = on(1).view();
        CompletableFuture<Difference<String, String>> removal = new CompletableFuture<>();
        view.subscribe(removal::complete);

        cluster.node(0).dropBucket("cities");

        assertThat(removal.get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(changed("alice", "Oslo", null));
        assertThat(view.asMap()).isEmpty();
        assertThatThrownBy(() -> view.awaitCurrent(Waits.LIMIT))
                .isInstanceOf(BucketMismatchException.class)
                .hasMessageContaining("was dropped");
    }
}
