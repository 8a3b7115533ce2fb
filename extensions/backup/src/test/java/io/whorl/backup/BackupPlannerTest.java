package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupPlannerTest {

    @Test
    void a_backup_records_that_the_cluster_has_lost_keys_of_its_bucket(@TempDir Path directory) {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = world.cluster("source")
                    .options(config -> config.with(NodeOptions.PARTITIONS, 4))
                    .start();
            cluster.node(0)
                    .createBucket("orders", BucketOptions.builder().replicas(1).build());
            Bucket<Integer, Integer> orders = cluster.node(0).bucket("orders", Codec.int32(), Codec.int32());
            IntStream.range(0, 20).forEach(key -> orders.put(key, key));
            cluster.settle();
            SimulatedHost lost = cluster.hosts().get(2);
            lost.crashAndLoseAllUnsynced();
            lost.wipe(cluster.joiningConfig(lost.index(), cluster.hosts().subList(0, 2), Optional.of(lost.id())));
            cluster.startAll();
            cluster.settle();

            try {
                new BackupPlanner(cluster.node(0), Optional.empty(), directory).plan(Optional.empty());
                assertThat(LossFile.buckets(directory)).containsExactly("orders");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
