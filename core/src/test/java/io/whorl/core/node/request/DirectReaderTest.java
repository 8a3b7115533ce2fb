package io.whorl.core.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Conflicts;
import io.whorl.api.NodeEvent;
import io.whorl.api.Quorums;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.TransferMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.meter.Counter;
import io.whorl.core.node.request.KeyRequest.ReadRequest;
import io.whorl.core.node.shard.Shard;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.HybridTimestamp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A direct read completes before the call returns, and returns only what the lane would have returned. */
class DirectReaderTest {
    private static final BucketOptions R1 =
            BucketOptions.builder().readQuorum(1).build();
    private static final long SECOND = 1_000 * TestWorld.MILLISECOND;
    private final TestWorld world = new TestWorld(3);
    private WorldNode node;
    private BucketDefinition bucket;

    private void start(int nodes, BucketOptions options) {
        List<WorldNode> all = world.cluster(nodes);
        node = all.get(0);
        bucket = node.bucket("b", options);
        world.run(100);
        node.put(bucket, "k", "v");
        world.run(100);
    }

    private RecordingCallback<ReadResult> read(CoordinatorOptions options) {
        RecordingCallback<ReadResult> callback = new RecordingCallback<>();
        node.node.submit(bucket, new ReadRequest(WorldNode.bytes("k")), options, callback);
        return callback;
    }

    /** Executes a read, and asserts that it is passed to the lane instead of completing before the call returns. */
    private RecordingCallback<ReadResult> readThroughLane(CoordinatorOptions options) {
        RecordingCallback<ReadResult> callback = read(options);
        assertThat(callback.isDone()).as("answered at once").isFalse();
        world.until(callback::isDone);
        return callback;
    }

    private void assertDirect() {
        RecordingCallback<ReadResult> callback = read(CoordinatorOptions.of(0, SECOND));
        assertThat(callback.isDone()).as("answered at once").isTrue();
        assertThat(values(callback)).containsExactly("v");
        assertThat(callback.result.history().actors()).isNotEmpty();
    }

    private static List<String> values(RecordingCallback<ReadResult> callback) {
        return callback.result.siblings().stream()
                .map(sibling -> new String(sibling.value()))
                .toList();
    }

    @Test
    void a_read_with_r_1_on_a_replica_node_completes_at_once_without_messages() {
        start(3, R1);
        long readMessages = world.count(ReplicaMessage.Read.class);
        long answered = node.node.meters().get(Counter.READS_ANSWERED);
        assertDirect();
        assertThat(world.count(ReplicaMessage.Read.class)).isEqualTo(readMessages);
        assertThat(node.node.meters().get(Counter.READS_ANSWERED)).isEqualTo(answered + 1);
    }

    @Test
    void a_read_that_requests_r_1_completes_at_once_whatever_the_bucket_default() {
        start(3, BucketOptions.defaults());
        assertThat(read(CoordinatorOptions.of(1, SECOND)).isDone()).isTrue();
        assertThat(values(readThroughLane(CoordinatorOptions.of(0, SECOND)))).containsExactly("v");
    }

    @Test
    void a_single_node_serves_every_read_at_once() {
        start(1, BucketOptions.defaults());
        assertDirect();
    }

    @Test
    void a_node_without_a_replica_of_the_key_asks_a_replica_node() {
        start(
                3,
                BucketOptions.builder().replicas(1).readQuorum(1).writeQuorum(1).build());
        long direct = 0;
        for (WorldNode member : List.of(world.node(0), world.node(1), world.node(2))) {
            node = member;
            RecordingCallback<ReadResult> callback = read(CoordinatorOptions.of(0, SECOND));
            direct += callback.isDone() ? 1 : 0;
            world.until(callback::isDone);
            assertThat(values(callback)).containsExactly("v");
        }
        assertThat(direct).isEqualTo(1);
    }

    @Test
    void a_last_write_wins_bucket_returns_one_value() {
        start(1, BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS).build());
        node.put(bucket, "k", "w");
        assertThat(values(read(CoordinatorOptions.of(0, SECOND)))).containsExactly("w");
    }

    @Test
    void siblings_are_returned_newest_first() {
        start(1, BucketOptions.defaults());
        RecordingCallback<ReadResult> before = read(CoordinatorOptions.of(0, SECOND));
        world.run(5);
        for (String value : List.of("1", "2")) {
            Mutation write = Mutation.put(WorldNode.bytes(value), before.result.history(), 0);
            world.until(node.write(bucket, "k", write, 0)::isDone);
            world.run(5);
        }
        assertThat(values(read(CoordinatorOptions.of(0, SECOND)))).containsExactly("2", "1");
    }

    @Test
    void returns_every_acknowledged_write() {
        start(3, R1);
        for (int i = 0; i < 20; i++) {
            assertThat(node.put(bucket, "k", "v" + i).failure).isNull();
            assertThat(values(read(CoordinatorOptions.of(0, SECOND)))).containsExactly("v" + i);
        }
        node.delete(bucket, "k");
        assertThat(values(read(CoordinatorOptions.of(0, SECOND)))).isEmpty();
    }

    @Test
    void does_not_return_a_write_that_is_not_stored_yet() {
        start(1, R1);
        RecordingCallback<?> writing = node.write(bucket, "k", Mutation.put(WorldNode.bytes("w"), 0), 0);
        while (!writing.isDone()) {
            assertThat(values(read(CoordinatorOptions.of(0, SECOND))).get(0)).isEqualTo(stored() > 1 ? "w" : "v");
            world.run(0);
        }
    }

    private long stored() {
        return node.storage.entries(Space.DOTS).size();
    }

    @Test
    void the_lane_reports_a_bucket_mismatch() {
        start(1, R1);
        bucket = new BucketDefinition(
                bucket.number(),
                bucket.name(),
                BucketOptions.builder().conflicts(Conflicts.LAST_WRITE_WINS).build());
        assertThat(readThroughLane(CoordinatorOptions.of(0, SECOND)).failure.kind())
                .isEqualTo(FailureType.BUCKET_MISMATCH);
    }

    @Test
    void the_lane_reports_a_dropped_bucket() {
        start(1, R1);
        RecordingCallback<?> dropped = node.change(new ClusterChange.DropBucket(bucket.number()));
        world.until(dropped::isDone);
        assertThat(dropped.failure).isNull();
        assertThat(readThroughLane(CoordinatorOptions.of(0, SECOND)).failure.kind())
                .isEqualTo(FailureType.BUCKET_MISMATCH);
    }

    @Test
    void no_read_is_served_from_an_older_state_than_the_node_has_published() {
        start(1, R1);
        assertDirect();
        long epoch = node.node.state().orElseThrow().epoch();
        node.taskNanos = 50 * TestWorld.MILLISECOND;
        node.createBucket("later", BucketOptions.defaults());
        world.until(() -> node.node.state().orElseThrow().epoch() > epoch);
        assertThat(values(readThroughLane(CoordinatorOptions.of(0, SECOND)))).containsExactly("v");
        world.run(1_000);
        assertDirect();
    }

    @Test
    void an_unreadable_replica_is_detected_by_its_lane() {
        start(3, R1);
        damage();
        assertThat(values(readThroughLane(CoordinatorOptions.of(0, SECOND))))
                .as("read from the other replicas")
                .containsExactly("v");
        world.until(() -> node.events.stream().anyMatch(NodeEvent.ReplicaInDoubt.class::isInstance));
        world.until(() -> node.events.stream().anyMatch(NodeEvent.ReplicaCaughtUp.class::isInstance));
        assertDirect();
    }

    @Test
    void a_quarantined_replica_serves_no_read_even_if_the_record_is_readable() {
        start(3, R1);
        world.loses = message -> message.is(TransferMessage.PullResponse.class) && message.to() == node;
        Map<ByteKey, byte[]> intact = Map.copyOf(node.storage.entries(Space.RECORDS));
        damage();
        readThroughLane(CoordinatorOptions.of(0, SECOND));
        node.storage.entries(Space.RECORDS).putAll(intact);
        assertThat(values(readThroughLane(CoordinatorOptions.of(0, SECOND)))).containsExactly("v");
    }

    private void damage() {
        node.storage.entries(Space.RECORDS).replaceAll((key, stored) -> {
            byte[] other = stored.clone();
            other[other.length - 1] ^= 1;
            return other;
        });
    }

    @Test
    void a_replica_that_may_have_lost_acknowledged_writes_serves_no_strict_read() {
        start(3, BucketOptions.builder().readQuorum(1).quorums(Quorums.STRICT).build());
        node.crash();
        world.loses = message -> message.is(TransferMessage.Pull.class) || message.is(TransferMessage.Stream.class);
        node.start();
        world.until(() -> node.ready);
        assertThat(values(readThroughLane(CoordinatorOptions.of(0, SECOND)))).containsExactly("v");
        assertThat(read(new CoordinatorOptions(0, Optional.of(Quorums.SLOPPY), SECOND))
                        .isDone())
                .as("a sloppy read")
                .isTrue();
        world.loses = message -> false;
        world.run(60_000);
        assertDirect();
    }

    @Test
    void no_read_is_served_after_the_node_has_ended() {
        start(1, R1);
        node.close();
        assertThat(read(CoordinatorOptions.of(0, SECOND)).failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
    }

    @Test
    void a_disk_error_during_a_read_stops_the_node_and_fails_the_read() {
        start(1, R1);
        node.storage.failure = new StorageException(StorageErrorType.IO, "the disk does not answer");
        RecordingCallback<ReadResult> callback = read(CoordinatorOptions.of(0, SECOND));
        world.until(callback::isDone);
        assertThat(callback.result).isNull();
        assertThat(node.stopReason).contains("the disk does not answer");
    }

    @Test
    void a_read_with_a_zero_timeout_times_out() {
        start(1, R1);
        RecordingCallback<ReadResult> callback = read(CoordinatorOptions.of(0, 0));
        assertThat(callback.failure.kind()).isEqualTo(FailureType.TIMED_OUT);
    }

    @Test
    void a_replica_node_that_has_stopped_serving_reads_asks_other_nodes() {
        start(4, R1);
        assertThat(node.change(new ClusterChange.Leave(node.id())).failure).isNull();
        Shard shard = shard();
        world.until(() -> shard.context.hasStopped(partition()));
        assertThat(node.node.state()).containsSame(shard.context.state());
        assertThat(shard.context.state().slots(bucket, partition()).isReader(node.id()))
                .isTrue();
        assertThat(values(readThroughLane(CoordinatorOptions.of(0, SECOND)))).containsExactly("v");
    }

    @Test
    void a_replica_that_falls_behind_serves_no_further_strict_read() {
        start(3, BucketOptions.builder().readQuorum(1).quorums(Quorums.STRICT).build());
        assertDirect();

        replica().markBehind("it lacks writes");

        assertThat(values(readThroughLane(CoordinatorOptions.of(0, SECOND)))).containsExactly("v");
    }

    @Test
    void later_writes_are_newer_than_a_value_that_was_read() {
        start(3, R1);
        long ahead = HybridTimestamp.of(node.node.clock().upper() + 30_000, 0);
        replica().write(WorldNode.bytes("k"), Mutation.put(WorldNode.bytes("v"), 0), ahead);

        assertDirect();

        assertThat(node.put(bucket, "other", "v").result.timestamp()).isGreaterThan(ahead);
    }

    private Replica replica() {
        return shard().context.replicas().get(new ReplicaId(bucket.number(), partition()));
    }

    private int partition() {
        return KeyHash.partition(
                KeyHash.of(WorldNode.bytes("k")),
                node.node.state().orElseThrow().ring().partitions());
    }

    private Shard shard() {
        return node.node.shards().owning(partition());
    }
}
