package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two replicas in the caller's region make a quorum. A round trip to the third takes longer than the caller's timeout. */
class FarRegionTest {
    private static final Duration TIMEOUT = Duration.ofMillis(350);
    private static final int KEYS = 12;

    private static SimulatedCluster start(World world) throws InterruptedException {
        SimulatedCluster cluster = world.cluster("simulated")
                .maxLatency(Kernel.MILLI)
                .options(config -> config.with(NodeOptions.PROBE_INTERVAL, Duration.ofSeconds(1))
                        .with(
                                NodeOptions.ZONE,
                                config.get(NodeOptions.ADVERTISE).equals(SimulatedHost.address(2)) ? "far" : "home"))
                .start();
        cluster.hosts().forEach(host -> host.disk().faults().preventStalls());
        // A local write raises the cluster to the level at which the larger zone coordinates all updates.
        cluster.node(0).bucket("local", Codec.int32(), Codec.int32()).local().put(0, 0);
        List<SimulatedHost> home = cluster.hosts().subList(0, 2);
        List<SimulatedHost> far = cluster.hosts().subList(2, 3);
        cluster.network().slow(home, far, 200 * Kernel.MILLI);
        cluster.network().slow(far, home, 200 * Kernel.MILLI);
        world.sleep(Duration.ofSeconds(20));
        return cluster;
    }

    @Test
    void the_delete_of_a_counter_does_without_a_node_that_cannot_respond_in_time() {
        VirtualTime.run(world -> {
            Counters<Integer> attempts =
                    start(world).node(0).counters("attempts", Codec.int32()).timeout(TIMEOUT);
            for (int key = 0; key < KEYS; key++) {
                attempts.add(key, 1);
                attempts.delete(key);
                assertThat(attempts.get(key)).isZero();
            }
        });
    }

    @Test
    void updates_need_no_claim_after_an_idle_time_or_a_restart_of_the_far_node() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = start(world);
            Bucket<Integer, Integer> stock = cluster.node(0).bucket("stock", Codec.int32(), Codec.int32());
            incrementAll(stock, 1);

            world.sleep(Duration.ofMinutes(2));
            incrementAll(stock.timeout(TIMEOUT), 2);

            cluster.stop(2);
            world.sleep(Duration.ofSeconds(10));
            cluster.startAll();
            cluster.awaitReady();
            world.sleep(Duration.ofSeconds(10));
            incrementAll(stock.timeout(TIMEOUT), 3);
        });
    }

    private static void incrementAll(Bucket<Integer, Integer> stock, int expected) {
        for (int key = 0; key < KEYS; key++) {
            assertThat(stock.update(key, old -> old.orElse(0) + 1)).isEqualTo(expected);
        }
    }
}
