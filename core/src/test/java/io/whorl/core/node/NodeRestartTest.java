package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Durability;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a restarted node keeps, and its isolation from its previous incarnation. */
class NodeRestartTest {
    private final TestWorld world = new TestWorld(3);

    @Test
    void a_restarted_node_keeps_its_identity_and_data_and_writes_as_a_new_incarnation() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        nodes.get(1).put(bucket, "k", "v");
        world.run(2_000);
        NodeId id = nodes.get(1).id();
        long incarnation = nodes.get(1).node.incarnation();
        nodes.get(1).crash();
        world.run(100);
        nodes.get(1).start();
        world.until(() -> nodes.get(1).ready);
        assertThat(nodes.get(1).id()).isEqualTo(id);
        assertThat(nodes.get(1).node.incarnation()).isNotEqualTo(incarnation);
        assertThat(nodes.get(1).node.state()).isEqualTo(nodes.get(0).node.state());
        world.run(10);
        assertThat(nodes.get(1).values(bucket, "k", 1)).containsExactly("v");
        world.run(500);
        assertThat(nodes.get(1).put(bucket, "k2", "w").failure).isNull();
        assertThat(nodes.get(1).replicas().stream()
                        .flatMap(replica -> replica.records().stream())
                        .flatMap(entry -> entry.record().siblings().stream())
                        .map(Sibling::dot)
                        .map(dot -> dot.actor().incarnation()))
                .containsExactlyInAnyOrder(incarnation, nodes.get(1).node.incarnation());
    }

    @Test
    void the_lanes_know_a_cluster_state_before_a_caller_can_use_it() {
        WorldNode node = world.cluster(1).get(0);
        BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());
        node.kill();
        List<RecordingCallback<WriteResult>> early = new ArrayList<>();
        Runnable asSoonAsPossible = () -> {
            if (node.node != null && node.node.state().isPresent() && early.isEmpty()) {
                RecordingCallback<WriteResult> callback = new RecordingCallback<>();
                early.add(callback);
                node.node.submit(
                        bucket,
                        new WriteRequest(WorldNode.bytes("k"), Mutation.put(WorldNode.bytes("v"), 0)),
                        CoordinatorOptions.of(1, 1_000_000),
                        callback);
            }
        };
        node.beforeEnqueue = asSoonAsPossible;
        node.start();
        world.until(() -> node.node.state().isPresent());
        asSoonAsPossible.run();
        world.run(100);
        assertThat(node.stopReason).isNull();
        assertThat(early.get(0).result).isNotNull();
    }

    @Test
    void a_response_to_the_previous_incarnation_is_not_sent_to_the_current_one() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0)
                .bucket(
                        "b",
                        BucketOptions.builder().durability(Durability.FSYNC).build());
        world.run(500);
        nodes.get(1).storage.holdsSyncs = true;
        nodes.get(0).write(bucket, "k", Mutation.put(WorldNode.bytes("v"), 0), 3);
        world.run(10);
        nodes.get(0).crash();
        world.run(10);
        nodes.get(0).start();
        world.run(500);
        long current = nodes.get(0).node.incarnation();
        nodes.get(1).storage.finishSyncs();
        world.run(500);
        assertThat(world.sent)
                .filteredOn(message -> message.is(ReplicaMessage.Acknowledge.class) && message.from() == nodes.get(1))
                .noneMatch(message -> message.envelope().toIncarnation() == current);
    }
}
