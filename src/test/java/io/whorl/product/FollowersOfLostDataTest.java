package io.whorl.product;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketMismatchException;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Difference;
import io.whorl.api.View;
import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leaves streams, views and near caches running while their partitions, their bucket or their cluster go away. */
@Tag("slow")
class FollowersOfLostDataTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<Difference<String, String>> differences = new CopyOnWriteArrayList<>();
    private final RecordingSubscriber<String> subscriber = new RecordingSubscriber<>();

    private static Bucket<String, String> orders(BucketOperations cluster) {
        return cluster.bucket("lost-orders", Codec.utf8(), Codec.utf8());
    }

    private static Map<String, String> entries(String prefix) {
        return IntStream.range(0, 60).boxed().collect(Collectors.toMap(i -> prefix + i, i -> "paid"));
    }

    private static Bucket<String, String> warmCache(Bucket<String, String> bucket, String key) {
        Bucket<String, String> cached = bucket.cached(10, HOUR);
        await().until(() -> cached.get(key).orElseThrow() == cached.get(key).orElseThrow());
        return cached;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_view_keeps_lost_keys_until_the_loss_is_accepted(boolean client) throws Exception {
        try (TestCluster cluster = TestCluster.builder(3).partitions(8).start()) {
            Whorl node = cluster.node(0);
            node.createBucket("lost-orders", BucketOptions.builder().replicas(1).build());
            orders(node).putAll(entries("old"));
            await().until(() ->
                    !node.planRemove(cluster.node(2).nodeId()).losses().isEmpty());
            Bucket<String, String> followed = orders(client ? cluster.client() : node);
            View<String, String> view = followed.view();
            view.subscribe(differences::add);
            followed.changes().fromBeginning().subscribe(subscriber);
            subscriber.awaitMap(entries("old"));

            cluster.lose(2);
            cluster.replace(2);
            cluster.awaitBalance();
            orders(node).putAll(entries("new"));
            view.awaitCurrent(Waits.LIMIT);

            Map<String, String> everything = new HashMap<>(entries("old"));
            everything.putAll(entries("new"));
            Map<String, String> left = orders(node).getAll(everything.keySet());
            List<String> lost = everything.keySet().stream()
                    .filter(key -> !left.containsKey(key))
                    .toList();
            assertThat(lost).isNotEmpty();
            assertThat(view.asMap()).isEqualTo(everything);
            assertThat(differences).allMatch(difference -> difference.before().isEmpty());
            subscriber.awaitMap(everything);
            subscriber.await(() -> lost.stream().allMatch(subscriber::hasMissed));

            node.acceptLoss("lost-orders", OptionalInt.empty());

            await().until(() -> view.asMap().equals(left));
            view.awaitCurrent(Waits.LIMIT);
            assertThat(differences)
                    .filteredOn(difference -> difference.after().isEmpty())
                    .extracting(Difference::key)
                    .containsExactlyInAnyOrderElementsOf(lost);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothing_of_a_dropped_bucket_reaches_its_successor(boolean client) throws Exception {
        try (TestCluster cluster = TestCluster.builder(1).partitions(8).start()) {
            orders(cluster.node(0)).put("order", "of the first");
            BucketOperations follower = client ? cluster.client() : cluster.node(0);
            Bucket<String, String> first = orders(follower);
            View<String, String> view = first.view();
            Bucket<String, String> cached = warmCache(first, "order");
            first.changes().subscribe(subscriber);
            String token = subscriber.nextToken();

            cluster.node(0).dropBucket("lost-orders");
            orders(cluster.node(0)).put("order", "of the second");

            subscriber.await(() -> subscriber.hasMissed("order"));
            await().until(view.asMap()::isEmpty);
            awaitMismatch(() -> cached.get("order"), "dropped");
            awaitMismatch(() -> view.awaitCurrent(Waits.LIMIT), "dropped");
            awaitMismatch(() -> first.changes().after(token).subscribe(subscriber), "dropped");
            assertThat(subscriber.changed()).isEmpty();
            assertThatThrownBy(() -> orders(follower).changes().after(token))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("one that was dropped");
            assertThat(warmCache(orders(follower), "order").get("order")).contains("of the second");
        }
    }

    @Test
    void the_followers_of_a_client_end_without_a_delete_when_its_cluster_is_rebuilt() throws Exception {
        try (ReservedPorts ports = new ReservedPorts(1);
                Whorl original = builder()
                        .listen("127.0.0.1", ports.port(0))
                        .partitions(8)
                        .start();
                WhorlClient client = builder().contactPoints(original.address()).connect()) {
            orders(original).put("order", "of the original");
            View<String, String> view = orders(client).view();
            view.subscribe(differences::add);
            Bucket<String, String> cached = warmCache(orders(client), "order");
            orders(client).changes().subscribe(subscriber);
            String token = subscriber.nextToken();
            String bucketNumber = original.bucketIds().get("lost-orders").replaceFirst(".*-", "-");

            stop(original);
            try (Whorl rebuilt =
                    builder().listen("127.0.0.1", ports.port(0)).partitions(8).start()) {
                orders(rebuilt).put("order", "of the rebuilt");
                assertThat(rebuilt.bucketIds().get("lost-orders")).endsWith(bucketNumber);

                subscriber.await(() -> subscriber.hasMissed("order"));
                awaitMismatch(() -> cached.get("order"), "another cluster");
                awaitMismatch(() -> view.awaitCurrent(Waits.LIMIT), "another cluster");
                await().until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().matches("whorl-(changes|view)-lost-orders")));
                assertThat(view.asMap()).isEqualTo(Map.of("order", "of the original"));
                assertThat(differences).isEmpty();
                assertThat(subscriber.changed()).isEmpty();
                assertThatThrownBy(() -> orders(rebuilt).changes().after(token))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("another cluster");
            }
        }
    }

    private static WhorlBuilder builder() {
        return Whorl.builder().clusterName("shop").requestTimeout(TIMEOUT);
    }

    /** Closes a node that a try statement will close again. */
    private static void stop(Whorl node) {
        node.close();
    }

    private static void awaitMismatch(ThrowingCallable call, String reason) {
        await().untilAsserted(() -> assertThatThrownBy(call)
                .isInstanceOf(BucketMismatchException.class)
                .hasMessageContaining(reason));
    }
}
