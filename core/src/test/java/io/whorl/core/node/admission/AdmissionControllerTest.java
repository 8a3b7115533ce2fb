package io.whorl.core.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.config.AdmissionLimits;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Failure.OverloadFailure;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdmissionControllerTest {
    private static final int INITIAL_LIMIT = 20;
    private static final int BYTES = 10_000;

    private final TestWorld world = new TestWorld(5);
    private final List<WorldNode> nodes = new ArrayList<>();
    private BucketDefinition bucket;
    private int maxQueued;

    private void start() {
        for (int i = 0; i < 3; i++) {
            WorldNode node = world.node(i);
            node.lanes = 1;
            node.options = config -> config.with(
                    NodeOptions.ADMISSION,
                    new AdmissionLimits(
                            4,
                            INITIAL_LIMIT,
                            100,
                            BYTES,
                            maxQueued,
                            100 * TestWorld.MILLISECOND,
                            100 * TestWorld.MILLISECOND));
            nodes.add(node);
        }
        world.cluster(3);
        bucket = nodes.get(0).bucket("b", BucketOptions.builder().replicas(3).build());
        world.run(1_000);
    }

    private RecordingCallback<WriteResult> write(int number, int bytes) {
        return nodes.get(0).write(bucket, "key " + number, Mutation.put(new byte[bytes], 0), 0);
    }

    private AdmissionSnapshot snapshot() {
        return nodes.get(0).node.monitor().admissions().get(0);
    }

    private static void assertRejected(RecordingCallback<?> callback) {
        assertThat(callback.isDone()).isTrue();
        assertThat(callback.failure.kind()).isEqualTo(FailureType.OVERLOADED);
        assertThat(callback.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(callback.failure(OverloadFailure.class).retryAfterNanos())
                .isBetween(TestWorld.MILLISECOND, 10_000 * TestWorld.MILLISECOND);
    }

    @Test
    void time_queued_for_the_lane_counts_toward_the_timeout() {
        start();
        WorldNode slow = nodes.get(0);
        slow.taskNanos = WorldNode.TIMEOUT * 2 / 3;
        long startedAt = world.now();
        RecordingCallback<WriteResult> first = write(1, 10);
        RecordingCallback<WriteResult> second = write(2, 10);
        world.until(second::isDone);
        assertThat(world.now() - startedAt)
                .as("fails at its deadline, although it is still queued")
                .isBetween(WorldNode.TIMEOUT, WorldNode.TIMEOUT + 20 * TestWorld.MILLISECOND);
        assertRejected(second);
        world.until(first::isDone);
        assertThat(world.now() - startedAt)
                .as("the timeout counts from the call, not from the start on the lane")
                .isLessThanOrEqualTo(2 * slow.taskNanos);
        slow.taskNanos = 0;
        world.run(10_000);
        assertThat(nodes.get(1).values(bucket, "key 2", 2))
                .as("a request reported as not applied is not executed later")
                .isEmpty();
        assertThat(snapshot().inFlight())
                .as("each request completed exactly once")
                .isZero();
    }

    @Test
    void a_request_behind_background_tasks_fails_at_its_deadline() {
        start();
        WorldNode slow = nodes.get(0);
        slow.taskNanos = WorldNode.TIMEOUT / 2;
        for (int i = 0; i < 10; i++) {
            slow.node.monitor().collectStatus(status -> {});
        }
        long startedAt = world.now();
        RecordingCallback<WriteResult> write = write(1, 10);
        world.until(write::isDone);
        assertThat(world.now() - startedAt)
                .isBetween(WorldNode.TIMEOUT, WorldNode.TIMEOUT + 20 * TestWorld.MILLISECOND);
        assertRejected(write);
    }

    @Test
    void time_that_a_read_waits_for_earlier_writes_counts_toward_the_timeout() {
        start();
        WorldNode slow = nodes.get(0);
        slow.taskNanos = WorldNode.TIMEOUT * 2 / 5;
        long startedAt = world.now();
        write(1, 10);
        RecordingCallback<ReadResult> read = slow.read(bucket, "key 1", 0);
        world.until(read::isDone);
        assertThat(world.now() - startedAt)
                .as("fails at its deadline, although the write is applied later")
                .isBetween(WorldNode.TIMEOUT, WorldNode.TIMEOUT + 20 * TestWorld.MILLISECOND);
        assertRejected(read);
    }

    @Test
    void rejects_requests_over_the_limit_at_once_and_admits_again_after_completions() {
        start();
        List<RecordingCallback<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < INITIAL_LIMIT; i++) {
            writes.add(write(i, 10));
        }
        assertThat(snapshot()).isEqualTo(new AdmissionSnapshot(INITIAL_LIMIT, INITIAL_LIMIT));
        assertRejected(write(INITIAL_LIMIT, 10));
        assertRejected(nodes.get(0).read(bucket, "key 0", 0));
        world.until(() -> writes.stream().allMatch(RecordingCallback::isDone));
        assertThat(writes).allSatisfy(write -> assertThat(write.failure).isNull());
        assertThat(snapshot().inFlight()).isZero();
        assertThat(nodes.get(0).put(bucket, "after", "value").failure).isNull();
        assertThat(nodes.get(0).values(bucket, "key " + INITIAL_LIMIT, 3)).isEmpty();
    }

    @Test
    void rejects_requests_over_the_byte_limit_unless_no_other_is_in_flight() {
        start();
        RecordingCallback<WriteResult> huge = write(0, 3 * BYTES);
        assertThat(huge.failure).isNull();
        assertRejected(write(1, 10));
        world.until(huge::isDone);
        assertThat(huge.failure).isNull();
        RecordingCallback<WriteResult> half = write(2, BYTES / 2);
        assertRejected(write(3, BYTES));
        RecordingCallback<WriteResult> quarter = write(4, BYTES / 4);
        world.until(() -> half.isDone() && quarter.isDone());
        assertThat(half.failure).isNull();
        assertThat(quarter.failure).isNull();
    }

    @Test
    void queues_any_number_of_blocking_requests() {
        start();
        List<RecordingCallback<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < 50 * INITIAL_LIMIT; i++) {
            writes.add(blockingWrite(i, i % 10 == 0 ? BYTES : 10, WorldNode.TIMEOUT));
        }
        assertThat(snapshot().inFlight()).isLessThanOrEqualTo(INITIAL_LIMIT);
        world.until(() -> writes.stream().allMatch(RecordingCallback::isDone));
        assertThat(writes).allSatisfy(write -> assertThat(write.failure).isNull());
        assertThat(snapshot().inFlight()).isZero();
    }

    @Test
    void a_queued_request_fails_at_its_deadline_and_is_not_applied() {
        start();
        nodes.get(0).taskNanos = 50 * TestWorld.MILLISECOND;
        long startedAt = world.now();
        List<RecordingCallback<WriteResult>> longTimeouts = new ArrayList<>();
        for (int i = 0; i < 2 * INITIAL_LIMIT; i++) {
            longTimeouts.add(blockingWrite(i, 10, WorldNode.TIMEOUT));
        }
        RecordingCallback<WriteResult> shortTimeout = blockingWrite(1_000, 10, 100 * TestWorld.MILLISECOND);
        world.until(shortTimeout::isDone);
        assertRejected(shortTimeout);
        assertThat(world.now() - startedAt).isLessThan(300 * TestWorld.MILLISECOND);
        world.until(() -> longTimeouts.stream().allMatch(RecordingCallback::isDone));
        nodes.get(0).taskNanos = 0;
        world.run(1_000);
        assertThat(nodes.get(0).values(bucket, "key 1000", 3)).isEmpty();
        assertThat(snapshot().inFlight()).isZero();
    }

    @Test
    void queues_the_configured_number_of_asynchronous_requests() {
        maxQueued = 3 * INITIAL_LIMIT;
        start();
        List<RecordingCallback<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < INITIAL_LIMIT + maxQueued; i++) {
            writes.add(write(i, 10));
        }
        assertRejected(write(1_000, 10));
        world.until(() -> writes.stream().allMatch(RecordingCallback::isDone));
        assertThat(writes).allSatisfy(write -> assertThat(write.failure).isNull());
        assertThat(write(1_001, 10).failure).isNull();
    }

    private RecordingCallback<WriteResult> blockingWrite(int number, int bytes, long timeout) {
        RecordingCallback<WriteResult> callback = new RecordingCallback<>();
        callback.awaited = true;
        Mutation write = Mutation.put(new byte[bytes], 0);
        nodes.get(0)
                .node
                .submit(
                        bucket,
                        new WriteRequest(WorldNode.bytes("key " + number), write),
                        CoordinatorOptions.of(0, timeout),
                        callback);
        return callback;
    }

    @Test
    void failed_requests_release_their_capacity() {
        start();
        nodes.get(1).kill();
        nodes.get(2).kill();
        world.run(100);
        List<RecordingCallback<ReadResult>> reads = new ArrayList<>();
        for (int i = 0; i < 2 * INITIAL_LIMIT; i++) {
            reads.add(nodes.get(0).read(bucket, "key", 3));
        }
        world.until(() -> reads.stream().allMatch(RecordingCallback::isDone));
        assertThat(reads).allSatisfy(read -> assertThat(read.failure).isNotNull());
        assertThat(snapshot().inFlight()).isZero();
    }

    @Test
    void lowers_the_limit_while_the_lane_is_behind_and_restores_it_soon_after() {
        start();
        nodes.forEach(node -> node.taskNanos = 20 * TestWorld.MILLISECOND);
        for (int i = 0; i < 3_000; i++) {
            write(i, 10);
            world.run(1);
        }
        assertThat(snapshot().limit()).isLessThan(INITIAL_LIMIT);
        nodes.forEach(node -> node.taskNanos = 0);
        world.run(5_000);
        for (int i = 0; i < 3_000; i++) {
            nodes.get(0).read(bucket, "key", 0);
            world.run(1);
        }
        assertThat(snapshot().limit()).isGreaterThanOrEqualTo(INITIAL_LIMIT);
    }

    @Test
    void a_long_queue_of_blocking_calls_does_not_starve_an_asynchronous_one() {
        maxQueued = 100;
        start();
        // One write fits at a time and takes 100 ms, so each caller waits for more than a quarter of its timeout.
        world.delays = message -> 50 * TestWorld.MILLISECOND;
        for (int caller = 0; caller < WorldNode.TIMEOUT / (300 * TestWorld.MILLISECOND); caller++) {
            keepCalling(caller);
        }
        world.run(5_000);

        RecordingCallback<WriteResult> async = write(-1, BYTES);
        world.until(async::isDone);

        assertThat(async.failure).isNull();
    }

    private void keepCalling(int caller) {
        WriteRequest request = new WriteRequest(WorldNode.bytes("key " + caller), Mutation.put(new byte[BYTES], 0));
        nodes.get(0).node.submit(bucket, request, CoordinatorOptions.of(0, WorldNode.TIMEOUT), new Callback<>() {
            @Override
            public void onSuccess(WriteResult result) {
                keepCalling(caller);
            }

            @Override
            public void onFailure(Failure failure) {
                keepCalling(caller);
            }

            @Override
            public boolean isAwaited() {
                return true;
            }
        });
    }
}
