package io.whorl.backup.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.HintMessage;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HintWaitTest {
    private static final BucketOptions TWO_REPLICAS =
            BucketOptions.builder().replicas(2).build();

    @Test
    void the_handoff_is_finished_only_when_all_members_respond_and_none_holds_hints() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("source")
                    .options(config -> config.with(NodeOptions.PARTITIONS, 4).with(NodeOptions.ZONE, ""))
                    .start();
            cluster.node(0).createBucket("orders", TWO_REPLICAS);
            cluster.stop(2);
            world.sleep(Duration.ofSeconds(10));
            assertThat(isFinished(world.home().connect(cluster)))
                    .as("a member is down")
                    .isFalse();

            Bucket<Integer, Integer> orders = cluster.node(0).bucket("orders", Codec.int32(), Codec.int32());
            IntStream.range(0, 20).forEach(key -> orders.put(key, key));
            cluster.network()
                    .holdMessages((sender, message) -> message instanceof HintMessage.HandoffResponse
                            ? Duration.ofHours(1).toNanos()
                            : 0);
            cluster.startAll();
            cluster.awaitReady();
            assertThat(isFinished(world.newMachine().connect(cluster)))
                    .as("a client sees the hints")
                    .isFalse();
            assertThat(isFinished(cluster.node(2)))
                    .as("a node sees the hints of other members")
                    .isFalse();

            cluster.network().holdMessages((sender, message) -> 0);
            cluster.settle();
            assertThat(isFinished(cluster.node(2))).isTrue();
        });
    }

    private static boolean isFinished(BucketOperations cluster) {
        return HintWait.await(
                cluster, List.of(TWO_REPLICAS), Duration.ofSeconds(5).toNanos());
    }
}
