package io.whorl.core.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Quorums;
import io.whorl.core.config.InboxLimits;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.meter.Counter;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** If a node has no capacity for a request's message, the coordinator retries it until the caller's timeout. */
class InboxCapacityTest {
    private static final int REQUESTS = 20;

    private final TestWorld world = new TestWorld(5);
    private BucketDefinition bucket;

    /** Starts nodes whose inboxes have almost no capacity in bytes. */
    @BeforeEach
    void start() {
        for (int i = 0; i < 4; i++) {
            WorldNode node = world.node(i);
            node.lanes = 1;
            node.options = config -> config.with(NodeOptions.INBOX, new InboxLimits(1_000, 1));
        }
        world.cluster(4);
        bucket = world.node(0)
                .bucket(
                        "b",
                        BucketOptions.builder()
                                .replicas(3)
                                .quorums(Quorums.STRICT)
                                .build());
        world.run(1_000);
        for (int i = 0; i < 4; i++) {
            world.node(i).taskNanos = TestWorld.MILLISECOND;
        }
    }

    @Test
    void writes_eventually_succeed_through_replica_nodes_and_other_nodes() {
        List<RecordingCallback<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            Mutation write = Mutation.put(new byte[100], 0);
            writes.add(world.node(i % 4).write(bucket, "key " + i, write, 3));
        }
        world.until(() -> writes.stream().allMatch(RecordingCallback::isDone));
        assertThat(writes).allSatisfy(write -> assertThat(write.failure).isNull());
        assertSomeRejected();
    }

    @Test
    void reads_eventually_succeed_through_any_node() {
        List<RecordingCallback<ReadResult>> reads = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            reads.add(world.node(i % 4).read(bucket, "key " + i, 3));
        }
        world.until(() -> reads.stream().allMatch(RecordingCallback::isDone));
        assertThat(reads).allSatisfy(read -> assertThat(read.failure).isNull());
        assertSomeRejected();
    }

    private void assertSomeRejected() {
        assertThat(world.node(0).node.meters().get(Counter.REFUSED_OVERLOADED)).isPositive();
    }
}
