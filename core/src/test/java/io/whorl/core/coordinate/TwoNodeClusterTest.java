package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Quorums;
import io.whorl.core.message.MoveMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a two-node cluster, in which there is no fallback node. */
class TwoNodeClusterTest {
    private final TestWorld world = new TestWorld(11);
    private final List<WorldNode> nodes = world.cluster(2);
    private final WorldNode survivor = nodes.get(0);
    private final WorldNode failing = nodes.get(1);

    private BucketDefinition bucket(Quorums quorums) {
        BucketDefinition bucket =
                survivor.bucket("b", BucketOptions.builder().quorums(quorums).build());
        world.run(100);
        return bucket;
    }

    private static Mutation put(String value) {
        return Mutation.put(WorldNode.bytes(value), 0);
    }

    @Test
    void one_node_serves_requests_while_the_other_is_down_and_both_have_all_writes_afterwards() {
        BucketDefinition bucket = bucket(Quorums.SLOPPY);
        assertThat(survivor.put(bucket, "before", "v").failure).isNull();
        failing.kill();
        assertThat(survivor.put(bucket, "alone", "v").failure).isNull();
        assertThat(survivor.values(bucket, "before", 0)).containsExactly("v");
        failing.start();
        world.until(() -> failing.ready);
        assertThat(failing.values(bucket, "alone", 0)).containsExactly("v");
    }

    @Test
    void a_request_that_waits_for_the_other_node_completes_when_that_node_goes_down() {
        BucketDefinition bucket = bucket(Quorums.SLOPPY);
        world.loses = sent -> sent.to() == failing && sent.is(ReplicaMessage.class);
        RecordingCallback<WriteResult> write = survivor.write(bucket, "k", put("v"), 0);
        RecordingCallback<ReadResult> read = survivor.read(bucket, "k", 0);
        world.run(10);
        assertThat(write.isDone() || read.isDone()).isFalse();
        failing.kill();
        world.run(10);
        assertThat(write.failure).isNull();
        assertThat(write.result).isNotNull();
        assertThat(read.failure).isNull();
        assertThat(read.result).isNotNull();
    }

    @Test
    void one_node_serves_requests_while_a_third_member_is_still_receiving_its_share() {
        BucketDefinition bucket = bucket(Quorums.SLOPPY);
        assertThat(survivor.put(bucket, "before", "v").failure).isNull();
        WorldNode third = world.node(3).contacts(survivor, failing);
        world.loses = sent -> sent.to() == third
                && (sent.is(TransferMessage.StreamResponse.class) || sent.is(TransferMessage.PullResponse.class));
        third.start();
        world.until(() -> third.ready);
        failing.kill();
        world.run(100);
        for (WorldNode node : List.of(survivor, third)) {
            assertThat(node.put(bucket, "alone", "v").failure).isNull();
            assertThat(node.values(bucket, "before", 0)).containsExactly("v");
            assertThat(node.values(bucket, "alone", 0)).containsExactly("v");
        }
        world.loses = sent -> false;
        failing.start();
        world.until(() -> failing.ready
                && RebalanceProgress.slotsLeft(survivor.node.state().orElseThrow()) == 0);
        assertThat(third.values(bucket, "alone", 3)).containsExactly("v");
    }

    @Test
    void a_new_member_that_reaches_neither_replica_node_does_not_acknowledge_a_write_alone() {
        BucketDefinition bucket = survivor.bucket(
                "b",
                BucketOptions.builder().replicas(2).readQuorum(2).writeQuorum(2).build());
        WorldNode third = world.node(3).contacts(survivor, failing);
        world.loses = sent -> sent.is(MoveMessage.class);
        third.start();
        world.until(() -> third.ready);
        world.isolate(third);
        world.run(10_000);

        for (int key = 0; key < 20; key++) {
            assertThat(third.put(bucket, "k" + key, "v").failure)
                    .isNotNull()
                    .extracting(Failure::kind)
                    .isEqualTo(FailureType.QUORUM_UNAVAILABLE);
        }
    }

    @Test
    void both_nodes_are_required_while_both_are_reachable() {
        BucketDefinition bucket = bucket(Quorums.SLOPPY);
        world.loses = sent -> sent.to() == failing && sent.is(ReplicaMessage.Replicate.class);
        RecordingCallback<WriteResult> write = survivor.write(bucket, "k", put("v"), 0);
        world.until(write::isDone);
        assertThat(write.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
    }

    @Test
    void a_strict_request_always_requires_both_nodes() {
        BucketDefinition bucket = bucket(Quorums.STRICT);
        failing.kill();
        world.run(10);
        assertThat(survivor.put(bucket, "k", "v").failure.kind()).isEqualTo(FailureType.QUORUM_UNAVAILABLE);
        RecordingCallback<ReadResult> read = survivor.read(bucket, "k", 0);
        world.until(read::isDone);
        assertThat(read.failure.kind()).isEqualTo(FailureType.QUORUM_UNAVAILABLE);
    }
}
