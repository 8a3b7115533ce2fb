package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.WhorlClient;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Durability;
import io.whorl.api.WriteOptions;
import io.whorl.backup.MirrorStatus.MirrorState;
import io.whorl.core.config.NodeOptions;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror that can reach only a replica that lacks mirrored writes, on virtual time. */
class MirrorWithoutQuorumTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writes_on_nodes_that_are_down_are_not_taken_for_lost(boolean retiresActors) {
        VirtualTime.run(1, Optional.empty(), world -> {
            SimulatedCluster source = world.cluster("source")
                    .options(config -> config.with(NodeOptions.PARTITIONS, 1)
                            .with(NodeOptions.RETIREMENT_THRESHOLD, retiresActors ? 1 : Integer.MAX_VALUE))
                    .start();
            WhorlClient spare = world.home().connect(world.cluster("spare").start());
            source.node(0)
                    .createBucket(
                            "orders",
                            BucketOptions.builder().durability(Durability.FSYNC).build());
            orders(source.node(0)).put("cancelled", "open");
            source.settle();

            WhorlClient client = world.home().connect(source);
            RunningMirror mirror = Mirror.of(client).bucket("orders").to(spare);
            mirror.awaitCurrent(LONG);
            List<SimulatedHost> majority = source.hosts().subList(0, 2);
            List<SimulatedHost> lagging = source.hosts().subList(2, 3);
            source.network().cut(majority, lagging);
            orders(source.node(0)).put("late", "paid");
            world.await("the put is mirrored", () -> orders(spare).get("late").isPresent());

            majority.forEach(host -> host.crash(true, world.random("crash")));
            source.network().dropInFlight(source.hosts());
            orders(source.node(2)).with(WriteOptions.quorum(1)).delete("cancelled");
            world.sleep(Duration.ofSeconds(30));
            assertThat(mirror.status().get("orders").state()).isEqualTo(MirrorState.RETRYING);

            source.network().heal();
            source.startAll();
            source.settle();
            mirror.awaitCurrent(LONG);
            assertThat(orders(spare).scan().keys()).containsExactly("late");
        });
    }

    private static Bucket<String, String> orders(BucketOperations cluster) {
        return cluster.bucket("orders", Codec.utf8(), Codec.utf8());
    }
}
