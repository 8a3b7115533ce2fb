package io.whorl.testkit.simulation.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.api.ReadOptions;
import io.whorl.api.WriteOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.RepairMessage;
import io.whorl.core.message.ReplicaMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A caller in a zone bases a touch on its nearest replica, which here has missed the latest write of each key. */
class ZonedTouchTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static SimulatedCluster startInThreeZones(World world) throws InterruptedException {
        return world.cluster("simulated")
                .options(config -> config.with(
                        NodeOptions.ZONE,
                        "zone-" + config.find(NodeOptions.ADVERTISE).hashCode()))
                .start();
    }

    private static Bucket<String, String> open(SimulatedCluster cluster, int node) {
        return cluster.node(node).bucket("texts", Codec.utf8(), Codec.utf8());
    }

    @Test
    void a_stale_replica_does_not_decide_what_is_touched() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = startInThreeZones(world);
            Bucket<String, String> writer = open(cluster, 0);
            Bucket<String, String> stale = open(cluster, 1);
            CausalContext absent = writer.fetch("with a sibling").context();
            writer.put("with a sibling", "old");
            writer.put("deleted", "old");
            writer.put("replaced", "old");
            cluster.settle();
            cluster.network().conditions().lostMessages = (to, message) ->
                    message instanceof RepairMessage || to.index() == 1 && message instanceof ReplicaMessage.Replicate;
            writer.put("with a sibling", "new", absent);
            writer.delete("deleted");
            writer.put("replaced", "new");
            writer.put("created", "new");
            cluster.network().conditions().lostMessages = (to, message) -> message instanceof RepairMessage;
            assertThat(stale.with(ReadOptions.quorum(1)).get("deleted")).contains("old");

            assertThat(stale.touch("deleted", HOUR)).isFalse();
            for (String key : new String[] {"with a sibling", "replaced", "created"}) {
                assertThat(stale.touch(key, HOUR)).isTrue();
                assertThat(writer.fetch(key).expiry()).as(key).isPresent();
                assertThat(writer.fetch(key).values()).contains("new");
            }
            assertThat(writer.fetch("with a sibling").values()).hasSize(2);
            assertThat(writer.fetch("replaced").values()).hasSize(1);
            assertThat(writer.get("deleted")).isEmpty();
        });
    }

    @Test
    void a_touch_finds_every_sibling_that_its_read_quorum_would() {
        VirtualTime.run(world -> {
            SimulatedCluster cluster = startInThreeZones(world);
            Bucket<String, String> reader = open(cluster, 0).with(ReadOptions.quorum(3));
            for (int node = 1; node < 3; node++) {
                String key = "with a sibling on node " + node;
                Bucket<String, String> writer = open(cluster, node);
                CausalContext absent = writer.fetch(key).context();
                writer.with(WriteOptions.quorum(3)).put(key, "old");
                // A coordinator that has yet to claim its role would learn of the sibling from the claim.
                reader.touch(key, HOUR);
                world.sleep(Duration.ofMillis(100));
                cluster.network().conditions().lostMessages = (to, message) ->
                        message instanceof RepairMessage || message instanceof ReplicaMessage.Replicate;
                writer.with(WriteOptions.quorum(1)).put(key, "new", absent);
                world.sleep(Duration.ofMillis(10));
                cluster.network().conditions().lostMessages = (to, message) -> message instanceof RepairMessage;

                assertThat(reader.with(WriteOptions.quorum(1)).touch(key, HOUR)).isTrue();

                assertThat(reader.fetch(key).expiry()).as(key).isPresent();
            }
        });
    }
}
