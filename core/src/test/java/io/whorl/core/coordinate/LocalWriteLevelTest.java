package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.ReplicaSlots;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a cluster of three nodes gets the level that local writes need. */
class LocalWriteLevelTest {
    private final TestWorld world = new TestWorld(31);
    private List<WorldNode> nodes;
    private BucketDefinition bucket;

    private void start(int levelOfLastNode) {
        for (int i = 0; i < 3; i++) {
            configure(i, i == 2 ? levelOfLastNode : ClusterLevel.LATEST);
        }
        nodes = world.cluster(3);
        bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(3_000);
    }

    private void configure(int node, int level) {
        world.node(node).options =
                config -> config.with(NodeOptions.ZONE, "z" + node).with(NodeOptions.LEVEL, level);
    }

    private void restartLastNode(int level) {
        nodes.get(2).kill();
        configure(2, level);
        nodes.get(2).start();
        world.run(5_000);
    }

    private RecordingCallback<WriteResult> writeLocally() {
        RecordingCallback<WriteResult> write =
                nodes.get(0).write(bucket, "k", Mutation.put(WorldNode.bytes("v"), 0), ReplicaSlots.LOCAL_QUORUM);
        world.until(write::isDone);
        return write;
    }

    private int level() {
        return nodes.get(0).node.state().orElseThrow().level();
    }

    @Test
    void the_first_local_write_of_a_new_cluster_needs_no_other_zone() {
        start(ClusterLevel.LATEST);
        world.loses = message -> true;

        assertThat(writeLocally().failure).isNull();
    }

    @Test
    void a_new_cluster_with_zones_starts_at_the_lowest_level_that_has_local_writes() {
        start(ClusterLevel.LATEST);

        assertThat(level()).isEqualTo(ClusterLevel.LOCAL_WRITES);
    }

    @Test
    void a_new_cluster_without_zones_can_be_rolled_back_by_one_release() {
        nodes = world.cluster(3);

        assertThat(level()).isEqualTo(ClusterLevel.TRANSACTIONS);
    }

    @Test
    void an_upgraded_cluster_with_zones_can_be_rolled_back_until_its_first_local_write() {
        start(ClusterLevel.CHANGES);
        restartLastNode(ClusterLevel.LATEST);
        world.run(60_000);
        assertThat(level()).isEqualTo(ClusterLevel.CHANGES);

        assertThat(writeLocally().failure).isNull();

        assertThat(level()).isEqualTo(ClusterLevel.LOCAL_WRITES);
    }

    @Test
    void a_local_write_is_rejected_with_the_reason_until_the_last_member_is_upgraded() {
        start(ClusterLevel.CHANGES);

        RecordingCallback<WriteResult> rejected = writeLocally();

        assertThat(rejected.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(rejected.failure.detail())
                .contains("cluster level 8", nodes.get(2).id().toString());
        assertThat(nodes.get(0).values(bucket, "k", ReplicaSlots.LOCAL_QUORUM)).isEmpty();
    }
}
