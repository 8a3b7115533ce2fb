package io.whorl.core.repair.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Quorums;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rebuilds the slots of a lost node while another node is down. Nodes with even numbers are in one zone. */
class ZoneHandoverTest {
    private static final int LOCAL = ReplicaSlots.LOCAL_QUORUM;

    private final TestWorld world = new TestWorld(72);
    private final WorldNode lost = world.node(0);
    private final WorldNode remote = world.node(1);
    private final WorldNode neighbour = world.node(2);
    private final WorldNode caller = world.node(4);
    private final WorldNode replacement = world.node(6);
    private BucketDefinition bucket;

    private void start(int writeQuorum) {
        for (int i = 0; i <= 6; i++) {
            String zone = "z" + i % 2;
            world.node(i).options =
                    config -> config.with(NodeOptions.ZONE, zone).with(NodeOptions.PARTITIONS, 2);
        }
        world.cluster(6);
        bucket = caller.bucket(
                "b",
                BucketOptions.builder()
                        .replicas(6)
                        .readQuorum(2)
                        .writeQuorum(writeQuorum)
                        .quorums(Quorums.STRICT)
                        .build());
        world.run(3_000);
        put(caller, "local", LOCAL);
    }

    private void put(WorldNode node, String key, int quorum) {
        RecordingCallback<?> put = node.write(bucket, key, Mutation.put(WorldNode.bytes("v"), 0), quorum);
        world.until(put::isDone);
        assertThat(put.failure).isNull();
        world.run(500);
    }

    private void replaceWithout(WorldNode down) {
        var lostId = lost.id();
        down.kill();
        lost.kill();
        world.heal();
        world.run(15_000);
        var options = replacement.options;
        replacement.options = config -> options.apply(config).with(NodeOptions.REPLACES, lostId);
        replacement.contacts(caller).start();
        world.run(30_000);
    }

    private boolean isRebuilding() {
        return !caller.node.state().orElseThrow().layout().moves().isEmpty();
    }

    @Test
    void the_replacement_counts_in_its_zone_while_a_node_of_another_zone_is_down() {
        start(2);
        replaceWithout(remote);
        neighbour.kill();

        assertThat(caller.values(bucket, "local", LOCAL)).containsExactly("v");
        put(caller, "later", LOCAL);
    }

    @Test
    void a_strict_read_does_not_trust_the_replacement_until_it_has_the_writes_of_the_node_that_was_down() {
        start(2);
        for (int other : List.of(2, 3, 4, 5)) {
            world.cut(lost, world.node(other));
            world.cut(remote, world.node(other));
        }
        put(lost, "rare", 2);
        replaceWithout(remote);
        assertThat(isRebuilding()).isFalse();
        replacement.kill();
        world.run(5_000);
        replacement.start();
        world.run(5_000);

        RecordingCallback<?> read = caller.read(bucket, "rare", 5);
        world.until(read::isDone);
        assertThat(read.failure.detail()).contains("was rebuilt while");

        remote.start();
        world.run(30_000);
        remote.kill();
        assertThat(caller.values(bucket, "rare", 5)).containsExactly("v");
    }

    @Test
    void the_rebuild_waits_for_a_node_of_its_own_zone() {
        start(2);
        replaceWithout(neighbour);

        assertThat(isRebuilding()).isTrue();
    }

    @Test
    void the_rebuild_waits_for_the_sources_that_overlapping_quorums_need() {
        start(5);
        replaceWithout(remote);

        assertThat(isRebuilding()).isTrue();
    }
}
