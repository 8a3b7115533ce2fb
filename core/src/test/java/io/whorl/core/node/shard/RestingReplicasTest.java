package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.NodeEvent;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that rounds visit only the replicas that have changed, and that the others are still repaired. */
class RestingReplicasTest {
    private final TestWorld world = new TestWorld(3);
    private final List<WorldNode> nodes = world.cluster(3);
    private final BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());

    @BeforeEach
    void fillAndRest() {
        BucketDefinition other = nodes.get(0).bucket("other", BucketOptions.defaults());
        for (int i = 0; i < 40; i++) {
            nodes.get(0).put(bucket, "k" + i, "old");
            nodes.get(0).put(other, "k" + i, "old");
        }
        assertAllComeToRest();
    }

    private void assertAllComeToRest() {
        world.run(15_000);
        assertThat(nodes).extracting(RestingReplicasTest::activeReplicas).containsOnly(0);
    }

    private static int activeReplicas(WorldNode node) {
        return node.node.shards().all().stream()
                .mapToInt(shard -> shard.antiEntropy.activeReplicas().size())
                .sum();
    }

    @Test
    void writes_keep_only_their_own_replica_active() {
        for (int i = 0; i < 30; i++) {
            nodes.get(i % 3).put(bucket, "k1", "v" + i);
            world.run(330);
            assertThat(nodes).extracting(RestingReplicasTest::activeReplicas).containsOnly(1);
        }
        assertAllComeToRest();
    }

    @Test
    void a_resting_replica_pulls_a_write_that_its_coordinator_never_delivers() {
        WorldNode missing = nodes.get(2);
        world.loses = message -> message.from() == nodes.get(0) && message.to() == missing;
        nodes.get(0).put(bucket, "k1", "new");

        world.run(4_000);

        assertThat(missing.values(bucket, "k1", 1)).containsExactly("new");
    }

    @Test
    void a_resting_replica_is_rebuilt_when_the_engine_has_removed_entries_of_it() {
        WorldNode damaged = nodes.get(2);
        damaged.storage.withLostEntries = List.of(new ReplicaId(bucket.number(), 3));
        world.until(() -> damaged.events.stream().anyMatch(NodeEvent.ReplicaInDoubt.class::isInstance));
        damaged.storage.withLostEntries = List.of();
        world.run(10_000);

        assertThat(damaged.events)
                .filteredOn(NodeEvent.ReplicaCaughtUp.class::isInstance)
                .containsOnly(new NodeEvent.ReplicaCaughtUp("b", 3));
        assertAllComeToRest();
    }

    @Test
    void resting_replicas_repair_a_peer_that_has_restarted() {
        nodes.get(2).crash();
        nodes.get(0).put(bucket, "k1", "new");
        nodes.get(2).start();
        world.until(() -> nodes.get(2).ready);

        assertAllComeToRest();

        assertThat(nodes.get(2).values(bucket, "k1", 1)).containsExactly("new");
    }
}
