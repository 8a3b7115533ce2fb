package io.whorl.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.config.NodeOptions;
import io.whorl.internal.lane.KernelLane;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RebuildMonitorTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LONGER_THAN_A_STALL = Duration.ofNanos(2 * RebuildMonitor.STALL_TIMEOUT_NANOS);
    private static final int OTHER = 1;
    private static final int PREDECESSOR = 2;

    private final AtomicBoolean isReady = new AtomicBoolean();

    @Test
    void a_member_that_is_down_ends_the_wait_only_after_the_predecessor_has_closed() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = startBesideClosingPredecessor(world);

            cluster.hosts().get(OTHER).crash(false, world.random("crash"));
            world.sleep(LONGER_THAN_A_STALL);
            assertThat(isReady).isFalse();

            cluster.stop(PREDECESSOR);
            world.sleep(LONGER_THAN_A_STALL);
            assertThat(isReady).isTrue();
        });
    }

    @Test
    void only_the_timeout_ends_the_wait_for_a_closed_predecessor_that_is_not_removed() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = startBesideClosingPredecessor(world);

            cluster.stop(PREDECESSOR);
            world.sleep(LONGER_THAN_A_STALL);
            assertThat(isReady).isFalse();

            world.sleep(TIMEOUT);
            assertThat(isReady).isTrue();
        });
    }

    private SimulatedCluster startBesideClosingPredecessor(World world) throws InterruptedException {
        SimulatedCluster cluster = world.cluster("simulated")
                .options(config -> config.with(NodeOptions.PERSISTENT, false))
                .start();
        cluster.node(PREDECESSOR).protocol().drain(() -> {});
        world.sleep(Duration.ofSeconds(1));
        new RebuildMonitor(
                        cluster.node(0).protocol().monitor(),
                        new KernelLane(world.kernel()),
                        TIMEOUT,
                        () -> isReady.set(true))
                .start(1);
        return cluster;
    }
}
