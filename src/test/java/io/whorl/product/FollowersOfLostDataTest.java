package io.whorl.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketMismatchException;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Difference;
import io.whorl.api.View;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.ring.NodeId;
import io.whorl.internal.platform.Platform;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Leaves streams, views and near caches running while their partitions, their bucket or their cluster go away, on
 * virtual time.
 */
@Tag("slow")
@Tag("background")
class FollowersOfLostDataTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<Difference<String, String>> differences = new ArrayList<>();
    private final RecordingSubscriber<String> subscriber = new RecordingSubscriber<>();
    private World world;
    private SimulatedCluster cluster;

    private void run(int nodes, World.Task script) {
        VirtualTime.run(started -> {
            world = started;
            cluster = world.cluster("shop")
                    .nodes(nodes)
                    .options(config -> config.with(NodeOptions.PARTITIONS, 8))
                    .start();
            script.run();
        });
    }

    private static Bucket<String, String> orders(BucketOperations cluster) {
        return cluster.bucket("lost-orders", Codec.utf8(), Codec.utf8());
    }

    private static Map<String, String> entries(String prefix) {
        return IntStream.range(0, 60).boxed().collect(Collectors.toMap(i -> prefix + i, i -> "paid"));
    }

    private Bucket<String, String> warmCache(Bucket<String, String> bucket, String key) throws InterruptedException {
        Bucket<String, String> cached = bucket.cached(10, HOUR);
        world.await(
                "the key is cached",
                () -> cached.get(key).orElseThrow() == cached.get(key).orElseThrow());
        return cached;
    }

    private String nextToken() throws InterruptedException {
        int before = subscriber.tokens().size();
        world.await("there is a token", () -> subscriber.tokens().size() > before);
        return subscriber.tokens().get(before);
    }

    private void awaitMismatch(ThrowingCallable call, String reason) throws InterruptedException {
        world.await("the call is rejected", () -> catchThrowable(call) instanceof BucketMismatchException);
        assertThatThrownBy(call).isInstanceOf(BucketMismatchException.class).hasMessageContaining(reason);
    }

    private void replaceLastNode() throws InterruptedException {
        SimulatedHost lost = cluster.hosts().get(2);
        NodeId member = lost.id();
        lost.crash(true, world.random("crash"));
        lost.wipe(cluster.joiningConfig(lost.index(), cluster.hosts().subList(0, 2), Optional.of(member)));
        cluster.startAll();
        cluster.settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_view_keeps_lost_keys_until_the_loss_is_accepted(boolean client) {
        run(3, () -> {
            Whorl node = cluster.node(0);
            node.createBucket("lost-orders", BucketOptions.builder().replicas(1).build());
            orders(node).putAll(entries("old"));
            cluster.settle();
            Bucket<String, String> followed = orders(client ? world.home().connect(cluster) : node);
            View<String, String> view = followed.view();
            view.subscribe(differences::add);
            followed.changes().fromBeginning().subscribe(subscriber);
            world.await("the stream has the old keys", () -> subscriber.map().equals(entries("old")));

            replaceLastNode();
            orders(node).putAll(entries("new"));
            view.awaitCurrent(MINUTE);

            Map<String, String> everything = new HashMap<>(entries("old"));
            everything.putAll(entries("new"));
            Map<String, String> left = orders(node).getAll(everything.keySet());
            List<String> lost = everything.keySet().stream()
                    .filter(key -> !left.containsKey(key))
                    .toList();
            assertThat(lost).isNotEmpty();
            assertThat(view.asMap()).isEqualTo(everything);
            assertThat(differences).allMatch(difference -> difference.before().isEmpty());
            world.await("the stream has all keys", () -> subscriber.map().equals(everything));
            world.await("the stream reports the loss", () -> lost.stream().allMatch(subscriber::hasMissed));

            node.acceptLoss("lost-orders", OptionalInt.empty());

            world.await("the view has dropped the lost keys", () -> view.asMap().equals(left));
            view.awaitCurrent(MINUTE);
            assertThat(differences)
                    .filteredOn(difference -> difference.after().isEmpty())
                    .extracting(Difference::key)
                    .containsExactlyInAnyOrderElementsOf(lost);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothing_of_a_dropped_bucket_reaches_its_successor(boolean client) {
        run(1, () -> {
            orders(cluster.node(0)).put("order", "of the first");
            BucketOperations follower = client ? world.home().connect(cluster) : cluster.node(0);
            Bucket<String, String> first = orders(follower);
            View<String, String> view = first.view();
            Bucket<String, String> cached = warmCache(first, "order");
            first.changes().subscribe(subscriber);
            String token = nextToken();

            cluster.node(0).dropBucket("lost-orders");
            orders(cluster.node(0)).put("order", "of the second");

            world.await("the stream reports the drop", () -> subscriber.hasMissed("order"));
            world.await("the view is empty", view.asMap()::isEmpty);
            awaitMismatch(() -> cached.get("order"), "dropped");
            awaitMismatch(() -> view.awaitCurrent(MINUTE), "dropped");
            awaitMismatch(() -> first.changes().after(token).subscribe(subscriber), "dropped");
            assertThat(subscriber.changed()).isEmpty();
            assertThatThrownBy(() -> orders(follower).changes().after(token))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("one that was dropped");
            assertThat(warmCache(orders(follower), "order").get("order")).contains("of the second");
        });
    }

    @Test
    void the_followers_of_a_client_end_without_a_delete_when_its_cluster_is_rebuilt() {
        run(1, () -> {
            WhorlClient client = world.home().connect(cluster);
            orders(cluster.node(0)).put("order", "of the original");
            View<String, String> view = orders(client).view();
            view.subscribe(differences::add);
            Bucket<String, String> cached = warmCache(orders(client), "order");
            orders(client).changes().subscribe(subscriber);
            String token = nextToken();
            String bucketNumber = cluster.node(0).bucketIds().get("lost-orders").replaceFirst(".*-", "-");
            List<Thread> followerThreads = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().matches("whorl-(changes|view)-lost-orders"))
                    .toList();
            assertThat(followerThreads).hasSizeGreaterThanOrEqualTo(3);

            cluster.loseAllDisks();
            cluster.startAll();
            cluster.awaitReady();
            Whorl rebuilt = cluster.node(0);
            orders(rebuilt).put("order", "of the rebuilt");
            assertThat(rebuilt.bucketIds().get("lost-orders")).endsWith(bucketNumber);

            world.await("the stream reports the rebuild", () -> subscriber.hasMissed("order"));
            awaitMismatch(() -> cached.get("order"), "another cluster");
            awaitMismatch(() -> view.awaitCurrent(MINUTE), "another cluster");
            for (Thread thread : followerThreads) {
                world.home().platform().join(thread, Platform.FOREVER);
            }
            assertThat(view.asMap()).isEqualTo(Map.of("order", "of the original"));
            assertThat(differences).isEmpty();
            assertThat(subscriber.changed()).isEmpty();
            assertThatThrownBy(() -> orders(rebuilt).changes().after(token))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("another cluster");
        });
    }
}
