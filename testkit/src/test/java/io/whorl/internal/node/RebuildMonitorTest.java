package io.whorl.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.config.NodeOptions;
import io.whorl.internal.lane.KernelLane;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RebuildMonitorTest {
    /** After its goodbye, the predecessor counts as unreachable, like a member that is down. */
    @Test
    void the_wait_for_a_predecessor_that_is_still_closing_is_no_stall() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated")
                    .options(config -> config.with(NodeOptions.PERSISTENT, false))
                    .start();
            cluster.node(2).protocol().drain(() -> {});
            world.sleep(Duration.ofSeconds(1));
            AtomicBoolean isReady = new AtomicBoolean();

            new RebuildMonitor(
                            cluster.node(0).protocol().monitor(),
                            new KernelLane(world.kernel()),
                            Duration.ofHours(1),
                            () -> isReady.set(true))
                    .start(1);
            world.sleep(Duration.ofNanos(2 * RebuildMonitor.STALL_TIMEOUT_NANOS));
            assertThat(isReady).isFalse();

            cluster.stop(2);
            world.await("the node is ready", isReady::get);
        });
    }
}
