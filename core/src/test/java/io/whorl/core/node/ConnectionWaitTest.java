package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionWaitTest {
    private final TestWorld world = new TestWorld(8);
    private final List<WorldNode> nodes = world.cluster(3);
    private final WorldNode node = nodes.get(0);
    private final BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());

    @Test
    void requests_wait_for_a_first_connection_that_is_being_made() {
        restartWithoutTheThirdNode(true);
        RecordingCallback<ReadResult> read = node.read(bucket, "k", 3);
        RecordingCallback<WriteResult> write = node.write(bucket, "k", Mutation.put(WorldNode.bytes("v"), 0), 3);
        world.run(500);
        nodes.get(2).start();
        world.until(() -> read.isDone() && write.isDone());
        assertThat(read.failure).isNull();
        assertThat(write.failure).isNull();
        assertThat(node.values(bucket, "k", 3)).containsExactly("v");
    }

    @Test
    void a_request_that_has_its_quorum_does_not_wait() {
        restartWithoutTheThirdNode(true);
        RecordingCallback<ReadResult> read = node.read(bucket, "k", 2);
        world.run(100);
        assertThat(read.result).isNotNull();
    }

    @Test
    void a_request_fails_at_once_if_no_connection_is_being_made() {
        restartWithoutTheThirdNode(false);
        assertFailsAtOnce();
    }

    @Test
    void a_request_fails_at_once_if_attempts_to_connect_have_led_nowhere() {
        restartWithoutTheThirdNode(true);
        world.run(10_000);
        assertFailsAtOnce();
    }

    @Test
    void a_backlog_of_the_cluster_lane_does_not_keep_a_request_past_its_deadline() {
        restartWithoutTheThirdNode(true);
        node.clusterTaskNanos = 2 * WorldNode.TIMEOUT;
        RecordingCallback<ReadResult> read = node.read(bucket, "k", 3);
        world.run(WorldNode.TIMEOUT / TestWorld.MILLISECOND);
        assertThat(read.failure.kind()).isEqualTo(FailureType.QUORUM_UNAVAILABLE);
    }

    @Test
    void requests_that_wait_together_keep_their_own_traces() {
        restartWithoutTheThirdNode(true);
        world.cause = "read";
        node.read(bucket, "k", 3);
        world.cause = "write";
        RecordingCallback<WriteResult> write = node.write(bucket, "other", Mutation.put(WorldNode.bytes("v"), 0), 3);
        world.run(500);
        nodes.get(2).start();
        world.until(write::isDone);

        assertThat(world.sent)
                .filteredOn(message -> message.is(ReplicaMessage.Replicate.class))
                .extracting(TestWorld.SentMessage::cause)
                .containsOnly("write");
    }

    @Test
    void closing_the_node_fails_a_waiting_request() {
        restartWithoutTheThirdNode(true);
        RecordingCallback<ReadResult> read = node.read(bucket, "k", 3);
        world.run(110);
        boolean[] stopped = node.close();
        world.until(() -> stopped[0]);
        assertThat(read.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
    }

    private void restartWithoutTheThirdNode(boolean isConnecting) {
        world.run(1_000);
        nodes.forEach(WorldNode::kill);
        node.slowHandshakes = isConnecting;
        node.start();
        nodes.get(1).start();
        world.until(() -> node.ready);
    }

    private void assertFailsAtOnce() {
        RecordingCallback<ReadResult> read = node.read(bucket, "k", 3);
        world.run(10);
        assertThat(read.failure.kind()).isEqualTo(FailureType.QUORUM_UNAVAILABLE);
    }
}
