package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.node.request.KeyRequest.WriteRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** One timer serves all requests of a lane. */
class DeadlineTrackerTest {
    private final TestWorld world = new TestWorld(1);

    /** A write that gets no acknowledgements, and its deadline. */
    private record UnansweredWrite(RecordingCallback<WriteResult> answer, long deadline) {}

    private static UnansweredWrite begin(
            TestWorld world, WorldNode node, BucketDefinition bucket, String key, long timeout) {
        RecordingCallback<WriteResult> answer = new RecordingCallback<>();
        Mutation write = Mutation.put(key.getBytes(StandardCharsets.UTF_8), 0);
        node.node.submit(
                bucket,
                new WriteRequest(key.getBytes(StandardCharsets.UTF_8), write),
                CoordinatorOptions.of(2, timeout),
                answer);
        return new UnansweredWrite(answer, world.now() + timeout);
    }

    @Test
    void requests_time_out_soon_after_their_deadlines_and_never_before_in_any_start_order() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        world.loses = message -> message.is(ReplicaMessage.Acknowledge.class);
        SplittableRandom random = new SplittableRandom(1);
        List<UnansweredWrite> writes = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            long timeout = (100 + random.nextInt(400)) * TestWorld.MILLISECOND + random.nextInt(1_000_000);
            writes.add(begin(world, nodes.get(0), bucket, "k" + i, timeout));
        }
        for (int millis = 0; millis < 600; millis++) {
            world.run(1);
            for (UnansweredWrite write : writes) {
                if (write.answer.isDone()) {
                    assertThat(world.now()).isGreaterThanOrEqualTo(write.deadline);
                } else {
                    assertThat(world.now()).isLessThanOrEqualTo(write.deadline + DeadlineTracker.SLACK_NANOS);
                }
            }
        }
        assertThat(writes)
                .allSatisfy(write -> assertThat(write.answer.failure.kind()).isEqualTo(FailureType.TIMED_OUT));
    }

    @Test
    void a_later_request_with_an_earlier_deadline_does_not_wait_for_the_others() {
        List<WorldNode> nodes = world.cluster(3);
        BucketDefinition bucket = nodes.get(0).bucket("b", BucketOptions.defaults());
        world.run(100);
        world.loses = message -> message.is(ReplicaMessage.Acknowledge.class);
        UnansweredWrite late = begin(world, nodes.get(0), bucket, "k", 1_000 * TestWorld.MILLISECOND);
        world.run(5);
        UnansweredWrite early = begin(world, nodes.get(0), bucket, "k", 10 * TestWorld.MILLISECOND);
        world.until(early.answer::isDone);
        assertThat(world.now()).isEqualTo(early.deadline);
        assertThat(late.answer.isDone()).isFalse();
        world.until(late.answer::isDone);
        assertThat(world.now()).isEqualTo(late.deadline);
    }
}
