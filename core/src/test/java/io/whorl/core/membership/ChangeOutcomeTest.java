package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Outcome;
import io.whorl.core.message.ChangeMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a cluster change which has failed as not applied is never applied. Two of five voters are cut off. */
class ChangeOutcomeTest {

    private final TestWorld world = new TestWorld(1);
    private WorldNode requester;

    @BeforeEach
    void split() {
        List<WorldNode> nodes = world.cluster(5);
        requester = nodes.get(0);
        nodes.subList(0, 2).forEach(one -> nodes.subList(2, 5).forEach(other -> world.cut(one, other)));
        world.run(100);
    }

    @Test
    void a_voter_rejects_the_late_duplicate_of_a_request_that_it_has_rejected() {
        RecordingCallback<BucketDefinition> created = requester.createBucket("b", BucketOptions.defaults());
        world.until(created::isDone);
        assertThat(created.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        world.until(requester.createBucket("later", BucketOptions.defaults())::isDone);
        world.heal();
        world.run(2_000);

        List.copyOf(world.sent).stream()
                .filter(message -> message.is(ChangeMessage.ChangeRequest.class))
                .forEach(world::deliver);
        world.run(2_000);

        assertThat(requester.node.state().orElseThrow().bucket("b")).isEmpty();
    }

    /** The lost response could have said that the change was proposed. */
    @Test
    void the_outcome_is_unknown_if_a_voter_has_answered_only_one_of_two_requests() {
        world.loses = message ->
                message.is(ChangeMessage.ChangeFailed.class) && world.count(ChangeMessage.ChangeFailed.class) == 1;

        RecordingCallback<BucketDefinition> created = requester.createBucket("b", BucketOptions.defaults());
        world.until(created::isDone);

        assertThat(created.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void a_voter_does_not_repeat_a_rejection_after_the_change_was_applied() {
        world.until(requester.createBucket("b", BucketOptions.defaults())::isDone);
        List<TestWorld.SentMessage> requests = world.sent.stream()
                .filter(message -> message.is(ChangeMessage.ChangeRequest.class))
                .toList();
        world.heal();
        world.run(2_000);
        requester.bucket("b", BucketOptions.defaults());
        world.run(100);
        world.sent.clear();

        requests.forEach(world::deliver);
        world.run(100);

        assertThat(requests).isNotEmpty();
        assertThat(world.count(ChangeMessage.ChangeFailed.class)).isZero();
    }

    @Test
    void the_outcome_is_unknown_if_the_requester_closes_before_a_voter_has_answered() {
        world.loses = message -> message.is(ChangeMessage.ChangeFailed.class);
        world.sent.clear();
        RecordingCallback<BucketDefinition> created = requester.createBucket("b", BucketOptions.defaults());
        world.until(() -> world.count(ChangeMessage.ChangeRequest.class) > 0);

        requester.node.close(() -> {});
        world.until(created::isDone);

        assertThat(created.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
        assertThat(created.failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }
}
