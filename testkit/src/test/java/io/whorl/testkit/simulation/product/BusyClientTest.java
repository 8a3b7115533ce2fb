package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.AsyncBucket;
import io.whorl.api.Codec;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.world.Kernel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("background")
class BusyClientTest {
    @Test
    void a_client_with_many_requests_in_flight_leaves_a_member_that_stays_slow() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("simulated")
                    .nodes(3)
                    .maxLatency(Kernel.MILLI)
                    .without(EnumSet.allOf(FaultClass.class))
                    .start();
            cluster.hosts().forEach(host -> host.disk().faults().preventStalls());
            AsyncBucket<Long, Long> values = world.home()
                    .connect(cluster)
                    .bucket("values", Codec.int64(), Codec.int64())
                    .async();
            cluster.settle();
            cluster.network().slow(List.of(world.home().host()), cluster.hosts().subList(0, 1), 400 * Kernel.MILLI);

            List<CompletableFuture<?>> puts = new ArrayList<>();
            for (long key = 0; key < 8_000; key++) {
                puts.add(values.put(key, key).toCompletableFuture());
                // A burst fills the connection, and a steady load keeps it full.
                if (key > 400) {
                    world.sleep(Duration.ofMillis(1));
                }
            }
            world.sleep(Duration.ofMillis(100));

            assertThat(puts.subList(7_700, 8_000).stream()
                            .filter(put -> !put.isDone() || put.isCompletedExceptionally())
                            .count())
                    .isZero();
        });
    }
}
