package io.whorl.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Durability;
import io.whorl.api.Outcome;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * When a node is closed or its storage fails, every request completes once with a correct outcome, and nothing is
 * served afterwards.
 */
class NodeShutdownTest {
    private static final StorageException BROKEN =
            new StorageException(StorageErrorType.IO, "the disk does not answer");
    private final TestWorld world = new TestWorld(2);

    @Test
    void a_storage_failure_fails_the_write_and_stops_the_node() {
        WorldNode node = world.cluster(1).get(0);
        BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());
        world.run(10);
        node.storage.failure = BROKEN;
        RecordingCallback<WriteResult> put = node.write(bucket, "k", put("v"), 0);
        world.run(10);
        assertThat(put.failure.kind()).isEqualTo(FailureType.STORAGE_FAILURE);
        assertThat(put.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(node.stopReason).contains("the disk does not answer");
    }

    @Test
    void a_failure_to_apply_a_batch_fails_the_write_and_stops_the_node() {
        WorldNode node = world.cluster(1).get(0);
        BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());
        node.storage.failingApplies = 1;
        RecordingCallback<WriteResult> put = node.write(bucket, "k", put("v"), 0);
        world.run(10);
        assertThat(put.failure.kind()).isEqualTo(FailureType.STORAGE_FAILURE);
        assertThat(put.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(node.stopReason).isNotNull();
    }

    @Test
    void a_read_whose_repair_cannot_be_stored_succeeds_before_the_node_stops() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        world.loses = message -> message.is(ReplicaMessage.class) && message.to() == nodes.get(0);
        assertThat(nodes.get(1).put(bucket, "k", "v").failure).isNull();
        world.loses = message -> message.is(TransferMessage.Pull.class);
        nodes.get(0).storage.failingApplies = 1;
        assertThat(nodes.get(0).values(bucket, "k", 3)).containsExactly("v");
        world.run(10);
        assertThat(nodes.get(0).stopReason).isNotNull();
    }

    @Test
    void no_queued_task_runs_after_the_storage_has_failed() {
        WorldNode node = world.node(0);
        node.lanes = 1;
        world.cluster(1);
        BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());
        node.put(bucket, "before", "v");
        int batches = node.storage.batches();
        node.storage.failingApplies = 1;
        RecordingCallback<WriteResult> first = node.write(bucket, "k", put("1"), 0);
        RecordingCallback<WriteResult> second = node.write(bucket, "k", put("2"), 0);
        RecordingCallback<ReadResult> third = node.read(bucket, "before", 0);
        RecordingCallback<BucketDefinition> fourth = node.createBucket("late", BucketOptions.defaults());
        world.run(10);
        assertThat(first.failure.kind()).isEqualTo(FailureType.STORAGE_FAILURE);
        assertThat(second.failure.outcome())
                .as("the write was in the failed batch, whose state on disk is unknown")
                .isEqualTo(Outcome.UNKNOWN);
        assertThat(third.result).as("the read completed before the failure").isNotNull();
        assertThat(node.read(bucket, "before", 0).failure)
                .as("a read after the failure")
                .isNotNull();
        assertThat(fourth.failure).isNotNull();
        assertThat(node.storage.batches())
                .as("a dot whose batch failed may be on disk, and must not be given to another write")
                .isEqualTo(batches);
    }

    @Test
    void nothing_is_acknowledged_to_peers_after_the_storage_has_failed() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0)
                .bucket(
                        "b",
                        BucketOptions.builder().durability(Durability.FSYNC).build());
        world.run(500);
        nodes.get(1).storage.holdsSyncs = true;
        nodes.get(2).storage.holdsSyncs = true;
        RecordingCallback<WriteResult> put = nodes.get(0).write(bucket, "k", put("v"), 2);
        world.run(10);
        nodes.get(1).storage.failSyncs();
        nodes.get(2).storage.failSyncs();
        world.run(10_000);
        assertThat(put.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
        assertThat(nodes.get(1).stopReason).contains("the disk is gone");
        assertThat(nodes.get(1).read(bucket, "k", 1).failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
        assertThat(nodes.get(0).values(bucket, "k", 1)).containsExactly("v");
    }

    @Test
    void close_fails_every_request_once_with_its_known_outcome() {
        List<WorldNode> nodes = world.cluster(5);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        world.loses = message -> message.is(ReplicaMessage.class) || message.is(AgreementMessage.class);
        WorldNode node = nodes.get(4);
        List<RecordingCallback<WriteResult>> puts = List.of(
                node.write(bucket, "a", put("v"), 0),
                node.write(bucket, "b", put("v"), 0),
                node.write(bucket, "c", put("v"), 0),
                node.write(bucket, "d", put("v"), 0));
        RecordingCallback<ReadResult> read = node.read(bucket, "a", 3);
        RecordingCallback<BucketDefinition> created = node.createBucket("other", BucketOptions.defaults());
        world.run(10);
        boolean[] stopped = node.close();
        world.run(10);
        assertThat(stopped[0]).isTrue();
        for (RecordingCallback<WriteResult> put : puts) {
            assertThat(put.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
            assertThat(put.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        }
        assertThat(read.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
        assertThat(created.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
        assertThat(created.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        RecordingCallback<WriteResult> later = node.write(bucket, "a", put("v"), 0);
        assertThat(later.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        int sent = world.sent.size();
        world.run(10_000);
        assertThat(world.sent.subList(sent, world.sent.size())).noneMatch(message -> message.from() == node);
    }

    @Test
    void close_fails_a_bucket_creation_that_waits_for_the_disk() {
        WorldNode node = world.cluster(1).get(0);
        node.storage.holdsSyncs = true;
        RecordingCallback<BucketDefinition> first = node.createBucket("a", BucketOptions.defaults());
        RecordingCallback<BucketDefinition> second = node.createBucket("b", BucketOptions.defaults());
        world.run(10);
        node.close();
        world.run(10);
        node.storage.finishSyncs();
        world.run(10_000);
        assertThat(first.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
        assertThat(first.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(second.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
    }

    @Test
    void a_bucket_creation_times_out_on_the_voter_too() {
        WorldNode node = world.cluster(1).get(0);
        node.storage.holdsSyncs = true;
        RecordingCallback<BucketDefinition> created = node.createBucket("a", BucketOptions.defaults());
        world.run(6_000);
        assertThat(created.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
        assertThat(created.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        node.storage.finishSyncs();
        world.run(10);
        assertThat(node.bucket("a", BucketOptions.defaults())).isNotNull();
    }

    @Test
    void close_completes_when_called_twice_or_before_the_node_is_ready() {
        WorldNode node = world.node(0).contacts(world.node(0), world.node(1));
        node.start();
        assertThat(node.waitingFor()).contains("bootstrap votes");
        boolean[] first = node.close();
        boolean[] second = node.close();
        world.run(100);
        assertThat(first[0]).isTrue();
        assertThat(second[0]).isTrue();
        assertThat(node.ready).isFalse();
    }

    private static Mutation put(String value) {
        return Mutation.put(WorldNode.bytes(value), 0);
    }

    @Test
    void a_disk_error_stops_the_node_whichever_operation_hits_it() {
        List<Consumer<WorldNode>> operations = List.of(
                node -> node.createBucket("other", BucketOptions.defaults()),
                node -> node.write(bucketOf(node), "k", put("w"), 0),
                node -> node.read(bucketOf(node), "k", 1),
                node -> node.storage.failSyncs(),
                WorldNode::replicas);
        for (Consumer<WorldNode> operation : operations) {
            TestWorld freshWorld = new TestWorld(7);
            List<WorldNode> nodes = freshWorld.cluster(3);
            BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
            freshWorld.run(100);
            WorldNode node = nodes.get(1);
            node.storage.holdsSyncs = true;
            node.put(bucket, "k", "v");
            freshWorld.run(500);
            node.storage.failure = BROKEN;
            int sent = freshWorld.sent.size();
            operation.accept(node);
            freshWorld.run(20_000);
            assertThat(node.stopReason).isNotNull();
            assertThat(freshWorld.sent.subList(sent, freshWorld.sent.size()))
                    .as("nothing is acknowledged afterwards")
                    .noneMatch(message -> message.from() == node && message.is(ReplicaMessage.Acknowledge.class));
        }
    }

    @Test
    void a_broken_invariant_stops_the_node_before_its_next_task() {
        List<WorldNode> nodes = world.cluster(2);
        WorldNode node = nodes.get(0);
        ClusterState next = node.node
                .state()
                .orElseThrow()
                .after(new ClusterChange.Reweigh(node.id(), 2))
                .state();
        Envelope update = new Envelope(0, 0, new ClusterMessage.StateUpdate(next));
        int batches = node.storage.batches();
        node.storage.onApply = () -> {
            node.storage.onApply = () -> {};
            throw new IllegalStateException("a broken invariant");
        };

        node.receive(nodes.get(1), update);
        node.receive(nodes.get(1), update);
        world.run(10);

        assertThat(node.stopReason).contains("a broken invariant");
        assertThat(node.storage.batches()).isEqualTo(batches);
    }

    @Test
    void a_node_that_learns_of_its_removal_fails_its_running_writes() {
        List<WorldNode> nodes = world.cluster(3);
        WorldNode node = nodes.get(0);
        BucketDefinition bucket = node.bucket("b", BucketOptions.defaults());
        world.loses = message -> message.is(ReplicaMessage.class);
        RecordingCallback<WriteResult> put = node.write(bucket, "k", put("v"), 0);
        world.run(10);
        ClusterState removed = node.node
                .state()
                .orElseThrow()
                .after(new ClusterChange.Remove(node.id()))
                .state();

        node.receive(nodes.get(1), new Envelope(0, 0, new ClusterMessage.StateUpdate(removed)));
        world.run(10);

        assertThat(put.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
        assertThat(put.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    private static BucketDefinition bucketOf(WorldNode node) {
        return node.node.state().orElseThrow().bucket("b").orElseThrow();
    }
}
