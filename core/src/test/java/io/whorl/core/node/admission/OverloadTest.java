package io.whorl.core.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.config.InboxLimits;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.LivenessMessage;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Failure.OverloadFailure;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.meter.Counter;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Under overload, excess requests are rejected at once with a correct outcome, and the cluster recovers afterwards. */
class OverloadTest {
    private static final int INBOX = 40;
    private static final int CAPACITY = 60;
    private static final int MIN_RETRY_NANOS = 1_000_000;

    private final TestWorld world = new TestWorld(11);
    private final List<WorldNode> nodes = new ArrayList<>();
    private BucketDefinition bucket;

    private void start(int capacity) {
        for (int i = 0; i < 3; i++) {
            WorldNode node = world.node(i);
            node.lanes = 1;
            node.capacity = capacity;
            node.options = config -> config.with(NodeOptions.INBOX, new InboxLimits(INBOX, 1 << 20))
                    .with(NodeOptions.MAX_PENDING, 500);
            nodes.add(node);
        }
        world.cluster(3);
        bucket = nodes.get(0).bucket("b", BucketOptions.builder().replicas(3).build());
        world.run(1_000);
    }

    @Test
    void an_overloaded_cluster_rejects_requests_at_once_and_recovers_by_itself() {
        start(CAPACITY);
        nodes.forEach(node -> node.taskNanos = TestWorld.MILLISECOND);
        Map<String, RecordingCallback<WriteResult>> writes = new LinkedHashMap<>();
        List<RecordingCallback<ReadResult>> reads = new ArrayList<>();
        int rejectedAtOnce = 0;
        for (int tick = 0; tick < 400; tick++) {
            for (WorldNode node : nodes) {
                for (int i = 0; i < 4; i++) {
                    String key = "key " + writes.size();
                    RecordingCallback<WriteResult> write =
                            node.write(bucket, key, Mutation.put(WorldNode.bytes(key), 0), 0);
                    if (write.isDone()) {
                        rejectedAtOnce++;
                        assertThat(write.failure.kind()).isEqualTo(FailureType.OVERLOADED);
                        assertThat(write.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                        assertThat(write.failure(OverloadFailure.class).retryAfterNanos())
                                .isBetween((long) MIN_RETRY_NANOS, 10_000L * MIN_RETRY_NANOS);
                    }
                    writes.put(key, write);
                    reads.add(node.read(bucket, "key " + world.random().nextInt(writes.size()), 0));
                }
            }
            world.run(1);
            nodes.forEach(this::requireBounded);
        }
        assertThat(rejectedAtOnce).isGreaterThan(1_000);
        world.until(() -> writes.values().stream().allMatch(RecordingCallback::isDone)
                && reads.stream().allMatch(RecordingCallback::isDone));
        assertThat(nodes)
                .anySatisfy(node ->
                        assertThat(node.node.meters().get(Counter.SHED_CALLERS)).isPositive());
        assertThat(nodes)
                .anySatisfy(node -> assertThat(node.node.meters().get(Counter.FAILED_OVERLOADED))
                        .isPositive());

        nodes.forEach(node -> node.taskNanos = TestWorld.MILLISECOND / 100);
        world.run(20_000);
        requireServedAndEqual(writes);
    }

    private void requireBounded(WorldNode node) {
        for (QueueSnapshot queue : node.node.monitor().queues()) {
            assertThat(queue.peers()).isLessThanOrEqualTo(INBOX);
            assertThat(queue.callers()).isLessThanOrEqualTo(CAPACITY);
            assertThat(queue.peerBytes()).isLessThanOrEqualTo(1 << 20);
        }
    }

    private void requireServedAndEqual(Map<String, RecordingCallback<WriteResult>> writes) {
        for (int i = 0; i < 50; i++) {
            assertThat(nodes.get(i % 3).put(bucket, "after " + i, "value").failure)
                    .isNull();
        }
        writes.forEach((key, answer) -> {
            if (answer.failure == null) {
                assertThat(nodes.get(0).values(bucket, key, 2)).containsExactly(key);
            } else if (answer.failure.outcome() == Outcome.NOT_APPLIED) {
                assertThat(nodes.get(0).values(bucket, key, 2)).isEmpty();
            }
        });
        world.until(() -> nodes.stream()
                        .map(WorldNode::replicas)
                        .map(all -> all.stream()
                                .map(replica ->
                                        replica.seen() + " " + replica.records().size())
                                .toList())
                        .distinct()
                        .count()
                == 1);
    }

    @Test
    void the_least_urgent_work_is_shed_first() {
        start(Integer.MAX_VALUE);
        WorldNode slow = nodes.get(0);
        slow.taskNanos = 20 * TestWorld.MILLISECOND;
        // Two of the three replicas respond quickly. Replication alone overloads the third, which sheds repair first.
        for (int i = 0; i < 600; i++) {
            nodes.get(1 + i % 2).write(bucket, "key " + i, Mutation.put(new byte[10], 0), 2);
            world.run(15);
        }
        assertThat(slow.node.meters().get(Counter.SHED_ANTI_ENTROPY)).isPositive();
        assertThat(slow.node.meters().get(Counter.SHED_CALLERS))
                .isLessThan(slow.node.meters().get(Counter.REFUSED_OVERLOADED));
    }

    @Test
    void an_expired_request_is_not_executed() {
        start(Integer.MAX_VALUE);
        WorldNode slow = nodes.get(0);
        slow.taskNanos = 3_000 * TestWorld.MILLISECOND;
        for (int i = 0; i < 10; i++) {
            nodes.get(1).read(bucket, "key", 3);
        }
        world.until(() -> slow.node.meters().get(Counter.EXPIRED_IN_QUEUE) > 0);
        long responses = world.sent.stream()
                .filter(message -> message.from() == slow && message.is(ReplicaMessage.ReadResponse.class))
                .count();
        assertThat(responses).isLessThan(3);
    }

    @Test
    void a_duplicate_of_a_rejected_forward_is_not_executed() {
        start(Integer.MAX_VALUE);
        BucketDefinition single = nodes.get(0)
                .bucket("single", BucketOptions.builder().replicas(1).build());
        world.run(100);
        nodes.get(1).taskNanos = 30 * TestWorld.MILLISECOND;
        nodes.get(2).taskNanos = 30 * TestWorld.MILLISECOND;
        List<RecordingCallback<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            writes.add(nodes.get(0).write(single, "key " + i, Mutation.put(new byte[10], 0), 0));
        }
        world.until(() -> writes.stream().allMatch(RecordingCallback::isDone));
        List<TestWorld.SentMessage> forwards = world.sent.stream()
                .filter(message -> message.is(ReplicaMessage.Forward.class))
                .toList();
        nodes.forEach(node -> node.taskNanos = 0);
        world.run(5_000);
        assertThat(nodes)
                .anySatisfy(node ->
                        assertThat(node.node.meters().get(Counter.SHED_CALLERS)).isPositive());
        forwards.forEach(forward -> {
            world.deliver(forward);
            world.run(2);
        });

        for (int i = 0; i < writes.size(); i++) {
            Failure failure = writes.get(i).failure;
            if (failure != null && failure.outcome() == Outcome.NOT_APPLIED) {
                assertThat(nodes.get(0).values(single, "key " + i, 1))
                        .as("key %d", i)
                        .isEmpty();
            }
        }
    }

    @Test
    void overloaded_lanes_do_not_affect_failure_detection() {
        start(Integer.MAX_VALUE);
        nodes.get(0).taskNanos = 500 * TestWorld.MILLISECOND;
        for (int i = 0; i < 300; i++) {
            nodes.get(1).write(bucket, "key " + i, Mutation.put(new byte[10], 0), 3);
        }
        world.run(30_000);
        assertThat(world.count(LivenessMessage.Ping.class)).isPositive();
        assertThat(nodes.get(1).node.meters().get(Counter.MEMBERS_SUSPECTED)).isZero();
        assertThat(nodes.get(1).node.isReachable(nodes.get(0).id())).isTrue();
    }
}
