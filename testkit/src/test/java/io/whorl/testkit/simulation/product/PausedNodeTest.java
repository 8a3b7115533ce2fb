package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.ReadOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.Ring;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Updates keep their order while their coordinator pauses, as it does in a garbage collection. */
class PausedNodeTest {
    private static final long SHORT_PAUSE_NANOS = 1_990 * Kernel.MILLI;

    private final List<CompletableFuture<?>> updates = new ArrayList<>();

    private World world;
    private SimulatedCluster cluster;
    private SimulatedHost coordinator;
    private List<Bucket<Long, Long>> stock;
    private long key;

    /** Starts the cluster, and sets a key to 0 whose updates node 0 coordinates. */
    private void start(World newWorld, int nodes, int replicas) throws InterruptedException {
        world = newWorld;
        cluster = world.cluster("simulated")
                .nodes(nodes)
                .maxLatency(Kernel.MILLI)
                .options(config -> config.with(NodeOptions.ZONE, "")
                        .with(NodeOptions.PARTITIONS, 8)
                        .with(NodeOptions.REPAIR_INTERVAL, Duration.ofSeconds(1))
                        .with(NodeOptions.PROBE_INTERVAL, Duration.ofSeconds(1)))
                .start();
        cluster.node(0)
                .createBucket(
                        "stock", BucketOptions.builder().replicas(replicas).build());
        cluster.settle();
        coordinator = cluster.hosts().get(0);
        stock = cluster.hosts().stream()
                .map(host -> cluster.node(host.index())
                        .bucket("stock", Codec.int64(), Codec.int64())
                        .timeout(Duration.ofSeconds(5)))
                .toList();
        key = LongStream.range(0, 1_000).filter(this::isCoordinated).findFirst().orElseThrow();
        stock.get(0).update(key, old -> 0L);
    }

    private boolean isCoordinated(long candidate) {
        Ring ring = cluster.registry().newestState().orElseThrow().ring();
        int partition = KeyHash.partition(KeyHash.of(Codec.int64().encode(candidate)), ring.partitions());
        return ring.preferenceList(partition).get(0).equals(coordinator.id());
    }

    private void increment(int node) {
        increment(node, () -> {});
    }

    private void increment(int node, Runnable afterFirstRead) {
        CompletableFuture<Void> read = new CompletableFuture<>();
        updates.add(world.spawn(
                cluster.platform(node),
                "caller",
                () -> stock.get(node).update(key, old -> {
                    if (read.complete(null)) {
                        afterFirstRead.run();
                    }
                    return old.orElse(0L) + 1;
                })));
    }

    private void assertAllCounted() throws InterruptedException {
        updates.forEach(world.home().platform()::join);
        cluster.settle();
        assertThat(stock.get(1).fetch(key).values()).containsExactly((long) updates.size());
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "5, 3", "3, 1"})
    void repeated_short_pauses_lose_no_update(int nodes, int replicas) {
        VirtualTime.run(newWorld -> {
            start(newWorld, nodes, replicas);
            for (int pause = 0; pause < 4; pause++) {
                pauseWithQueuedUpdate(SHORT_PAUSE_NANOS);
                incrementAfterAnUnansweredRequest();
                world.sleep(Duration.ofMillis(1_900));
            }
            assertAllCounted();
        });
    }

    @Test
    void a_short_pause_between_storing_and_sending_loses_no_update() {
        VirtualTime.run(newWorld -> {
            start(newWorld, 3, 3);
            long end = world.now() + SHORT_PAUSE_NANOS;
            cluster.network().holdMessages((sender, message) -> {
                if (sender != coordinator || !(message instanceof ReplicaMessage.Replicate) || world.now() >= end) {
                    return 0;
                }
                coordinator.pauseUntil(end);
                return end - world.now();
            });
            increment(0);
            world.sleep(Duration.ofMillis(20));
            incrementAfterAnUnansweredRequest();
            assertAllCounted();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void a_node_that_was_passed_over_claims_the_role_before_it_serves_its_queue(int idleSeconds) {
        VirtualTime.run(newWorld -> {
            start(newWorld, 3, 3);
            world.sleep(Duration.ofSeconds(idleSeconds));
            pauseWithQueuedUpdate(3 * Kernel.SECOND);
            incrementAfterAnUnansweredRequest();
            assertAllCounted();
        });
    }

    /** Pauses the coordinator while an update is on the way to it. It reads what is sent later only after that update. */
    private void pauseWithQueuedUpdate(long nanos) throws InterruptedException {
        long end = world.now() + nanos;
        increment(1, () -> coordinator.pauseUntil(end));
        world.sleep(Duration.ofMillis(20));
        cluster.hosts().forEach(peer -> cluster.network().clog(peer, coordinator, end + 10 * Kernel.MILLI));
    }

    /** An update that went to the paused node would only wait in its queue. */
    private void incrementAfterAnUnansweredRequest() throws InterruptedException {
        stock.get(2)
                .with(ReadOptions.quorum(stock.get(2).options().replicas()))
                .async()
                .get(key);
        world.sleep(Duration.ofMillis(200));
        increment(2);
    }
}
