package io.whorl.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterAdminTest {
    private SimulatedCluster cluster;

    @Test
    void a_member_that_responds_is_neither_removed_nor_replaced() {
        VirtualTime.run(world -> {
            start(world);
            String member = cluster.node(2).nodeId();

            assertThatThrownBy(() -> cluster.node(0).remove(member))
                    .hasMessageContaining("responds, so it is not lost");
            assertThatThrownBy(() -> cluster.node(0).replace(member))
                    .hasMessageContaining("responds, so it is not lost");
        });
    }

    @Test
    void a_member_that_only_others_reach_is_not_removed() {
        VirtualTime.run(world -> {
            start(world);
            List<SimulatedHost> hosts = cluster.hosts();
            cluster.network().cut(hosts.subList(0, 1), hosts.subList(2, 3));
            cluster.network().cut(hosts.subList(2, 3), hosts.subList(0, 1));
            world.sleep(Duration.ofSeconds(15));

            assertThatThrownBy(() -> cluster.node(0).remove(cluster.node(2).nodeId()))
                    .hasMessageContaining("responds to other members");
        });
    }

    @Test
    void accepting_the_loss_of_one_partition_leaves_the_others_reported() {
        VirtualTime.run(world -> {
            start(world);
            Whorl node = cluster.node(0);
            node.createBucket("single", BucketOptions.builder().replicas(1).build());
            Bucket<Integer, Integer> single = node.bucket("single", Codec.int32(), Codec.int32());
            IntStream.range(0, 50).forEach(key -> single.put(key, key));
            cluster.stop(2);
            node.remove(cluster.node(2).nodeId());
            world.sleep(Duration.ofSeconds(10));
            int lost = node.status().lost().get(0).partitions();

            assertThat(IntStream.range(0, 8).map(partition -> node.acceptLoss("single", OptionalInt.of(partition))))
                    .filteredOn(accepted -> accepted > 0)
                    .hasSize(lost)
                    .hasSizeGreaterThan(1);
        });
    }

    private void start(World world) throws InterruptedException {
        cluster = world.cluster("simulated")
                .permitDataLoss()
                .options(config -> config.with(NodeOptions.ZONE, "").with(NodeOptions.PARTITIONS, 8))
                .start();
    }
}
