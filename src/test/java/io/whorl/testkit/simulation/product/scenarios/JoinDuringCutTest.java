package io.whorl.testkit.simulation.product.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.ReadOptions;
import io.whorl.testkit.simulation.product.SimulatedCluster;
import io.whorl.testkit.simulation.product.VirtualTime;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three zones have one replica each. A second node joins the first zone, whose links to the others fail or are slow. */
class JoinDuringCutTest {
    private static final int JOINER = 3;
    private static final List<String> KEYS =
            IntStream.range(0, 200).mapToObj(i -> "key " + i).toList();

    @Test
    void the_moves_end_although_a_round_trip_to_the_voters_takes_more_than_a_second() {
        VirtualTime.run(world -> {
            Regions regions = new Regions(world, 3, 3);
            SimulatedCluster cluster = regions.cluster();
            cluster.node(0).bucket("values", Codec.utf8(), Codec.utf8()).put("key", "value");
            cluster.settle();
            List<SimulatedHost> founders = cluster.hosts();
            SimulatedHost joiner = regions.join(world, 0);
            assertThat(cluster.node(JOINER).status().slotsLeft()).isPositive();

            cluster.network()
                    .slow(
                            List.of(joiner),
                            founders.subList(1, 3),
                            Duration.ofMillis(1_200).toNanos());

            world.await(
                    "all slots have moved", () -> cluster.node(JOINER).status().slotsLeft() == 0);
        });
    }

    @Test
    @Tag("slow")
    void reads_within_the_zone_go_on_while_the_moves_cannot_end() {
        VirtualTime.run(world -> {
            Regions regions = new Regions(world, 3, 3);
            SimulatedCluster cluster = regions.cluster();
            Bucket<String, String> local =
                    cluster.node(0).bucket("values", Codec.utf8(), Codec.utf8()).local();
            KEYS.forEach(key -> local.put(key, key));
            cluster.settle();

            regions.stallCopies();
            regions.join(world, 0);
            world.sleep(Duration.ofSeconds(10));
            regions.cutOff(0);
            regions.resumeCopies();
            world.sleep(Duration.ofMinutes(1));

            assertThat(cluster.node(JOINER).status().slotsLeft()).isPositive();
            KEYS.forEach(key -> assertThat(local.get(key)).contains(key));
            // Unlike a local read, this one cannot use a replica that a move has stopped.
            Bucket<String, String> ordinary = local.with(ReadOptions.quorum(1).strict());
            KEYS.forEach(key -> assertThat(ordinary.get(key)).contains(key));

            regions.reconnect(0);
            cluster.settle();
            assertThat(cluster.node(JOINER).status().slotsLeft()).isZero();
            KEYS.forEach(key -> assertThat(local.get(key)).contains(key));
        });
    }
}
