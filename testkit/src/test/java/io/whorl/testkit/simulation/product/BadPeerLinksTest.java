package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.api.AsyncBucket;
import io.whorl.api.Codec;
import io.whorl.testkit.simulation.FaultClass;
import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One member has bad links to its peers, and a good one to the client. */
@Tag("slow")
@Tag("background")
class BadPeerLinksTest {
    private static final int UNJUDGED_ROUNDS = 150;
    private static final int ROUNDS = 300;

    private final List<String> misses = new ArrayList<>();
    private World world;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callers_leave_the_member(boolean areLinksSaturated) {
        VirtualTime.run(newWorld -> {
            world = newWorld;
            SimulatedCluster cluster = world.cluster("simulated")
                    .nodes(3)
                    .maxLatency(Kernel.MILLI)
                    .without(EnumSet.allOf(FaultClass.class))
                    .start();
            cluster.hosts().forEach(host -> host.disk().faults().preventStalls());
            AsyncBucket<Long, byte[]> onNode = values(cluster.node(0));
            AsyncBucket<Long, byte[]> onClient = values(world.home().connect(cluster));
            cluster.settle();
            List<SimulatedHost> healthy = cluster.hosts().subList(0, 2);
            List<SimulatedHost> sick = cluster.hosts().subList(2, 3);
            if (areLinksSaturated) {
                new NarrowLink(world, cluster.network(), healthy, sick, 20_000);
            } else {
                cluster.network().slow(healthy, sick, 200 * Kernel.MILLI);
                cluster.network().slow(sick, healthy, 200 * Kernel.MILLI);
            }

            byte[] value = new byte[2_000];
            for (long round = 0; round < ROUNDS; round++) {
                judge("the client's put", round, 300, onClient.put(3 * round, value));
                judge("the client's update", round, 1_000, onClient.update(3 * round + 1, old -> value));
                judge("the node's update", round, 1_000, onNode.update(3 * round + 2, old -> value));
                world.sleep(Duration.ofMillis(100));
            }
            world.sleep(Duration.ofSeconds(2));

            assertThat(misses).isEmpty();
        });
    }

    private static AsyncBucket<Long, byte[]> values(BucketOperations whorl) {
        return whorl.bucket("values", Codec.int64(), Codec.bytes()).async();
    }

    private void judge(String name, long round, long limitMillis, CompletionStage<?> call) {
        if (round >= UNJUDGED_ROUNDS) {
            String miss = name + " of round " + round;
            long deadline = world.now() + limitMillis * Kernel.MILLI;
            misses.add(miss);
            call.thenRun(() -> {
                if (world.now() <= deadline) {
                    misses.remove(miss);
                }
            });
        }
    }
}
