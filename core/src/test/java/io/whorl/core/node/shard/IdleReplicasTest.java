package io.whorl.core.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A bucket has hundreds of replicas, and an application may have a thousand buckets, so empty replicas are not kept
 * open.
 */
class IdleReplicasTest {
    private final TestWorld world = new TestWorld(3);
    private final List<WorldNode> nodes = world.cluster(3);
    private final BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());

    @Test
    void a_new_bucket_opens_no_replica() {
        world.run(2_000);
        nodes.forEach(node -> {
            assertThat(openReplicas(node)).isZero();
            assertThat(node.replicas()).isNotEmpty();
        });
    }

    @Test
    void a_write_opens_one_replica_on_each_node_which_survives_a_restart() {
        nodes.get(1).put(bucket, "k", "v");
        world.run(10_000);
        nodes.forEach(node -> assertThat(openReplicas(node)).isOne());
        nodes.get(2).kill();
        world.run(100);
        nodes.get(2).start();
        world.until(() -> nodes.get(2).ready);
        world.run(10_000);
        assertThat(openReplicas(nodes.get(2))).isOne();
        assertThat(nodes.get(2).values(bucket, "k", 3)).containsExactly("v");
    }

    @Test
    void a_replica_that_was_only_read_becomes_idle_again() {
        assertThat(nodes.get(1).values(bucket, "k", 3)).isEmpty();
        world.run(60_000);
        nodes.forEach(node -> assertThat(openReplicas(node)).isZero());
        nodes.get(0).put(bucket, "k", "v");
        assertThat(nodes.get(2).values(bucket, "k", 3)).containsExactly("v");
    }

    @Test
    void a_node_that_missed_the_first_write_of_a_replica_receives_it_later() {
        world.isolate(nodes.get(2));
        nodes.get(0).put(bucket, "k", "v");
        world.run(20_000);
        assertThat(openReplicas(nodes.get(2))).isZero();
        world.heal();
        world.run(60_000);
        assertThat(openReplicas(nodes.get(2))).isOne();
        assertThat(nodes.get(2).values(bucket, "k", 1)).containsExactly("v");
    }

    @Test
    void retiring_actors_opens_no_replica() {
        nodes.forEach(node -> node.options =
                config -> config.withNanos(NodeOptions.RETIREMENT_INTERVAL, 1_000 * TestWorld.MILLISECOND)
                        .with(NodeOptions.RETIREMENT_THRESHOLD, 1));
        for (WorldNode node : nodes) {
            node.put(bucket, "k", "old");
            node.crash();
            world.run(100);
            node.start();
            world.until(() -> node.ready);
            node.put(bucket, "k", "v");
        }
        world.until(() ->
                nodes.get(0).node.state().orElseThrow().retirement().retired().latestNumber() > 0);
        world.run(60_000);
        nodes.forEach(node -> {
            assertThat(openReplicas(node)).isOne();
            assertThat(node.values(bucket, "k", 3)).containsExactly("v");
        });
    }

    private static long openReplicas(WorldNode node) {
        return node.node.shards().all().stream()
                .flatMap(shard -> shard.replicas.openReplicas().stream())
                .map(Replica::id)
                .count();
    }
}
