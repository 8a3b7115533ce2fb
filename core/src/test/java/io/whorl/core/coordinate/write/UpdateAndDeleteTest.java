package io.whorl.core.coordinate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.api.Conflicts;
import io.whorl.api.Outcome;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.TestPreferenceList;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.AcknowledgementContent;
import io.whorl.core.message.KeyedMutation;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.request.KeyRequest.BatchRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.TestWorld.SentMessage;
import io.whorl.core.testing.WorldNode;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Sibling;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests updates that race with a delete. */
class UpdateAndDeleteTest {

    private static final String KEY = "k";

    private static final Mutation DELETE = Mutation.delete();

    private final TestWorld world = new TestWorld(41);
    private BucketDefinition carts;

    /** The replica node that coordinates updates, and the two others. */
    private WorldNode first;

    private WorldNode second;
    private WorldNode third;

    private void start(BucketOptions.Builder options) {
        List<WorldNode> nodes = world.cluster(3);
        carts = nodes.get(0).bucket("carts", options.build());
        world.run(3_000);
        List<WorldNode> replicas = TestPreferenceList.replicaNodes(nodes, carts, KEY);
        first = replicas.get(0);
        second = replicas.get(1);
        third = replicas.get(2);
        first.put(carts, KEY, "book");
        world.run(100);
    }

    private ReadResult read(WorldNode node, int quorum) {
        return await(node.read(carts, KEY, quorum)).result;
    }

    private <T> RecordingCallback<T> await(RecordingCallback<T> answer) {
        world.until(answer::isDone);
        return answer;
    }

    private RecordingCallback<WriteResult> update(String value, ReadResult seen) {
        DotSet read = DotSet.of(seen.siblings().stream().map(Sibling::dot).toList());
        return first.write(carts, KEY, Mutation.update(WorldNode.bytes(value), seen.history(), read, 0), 0);
    }

    private static boolean isWrite(SentMessage sent) {
        return sent.is(ReplicaMessage.Replicate.class) || sent.is(ReplicaMessage.ReplicateAll.class);
    }

    private static boolean isFirstStepOfDelete(SentMessage sent) {
        return sent.envelope().message() instanceof ReplicaMessage.Replicate write && write.reportConcurrent();
    }

    private static boolean isRemoval(SentMessage sent) {
        return sent.envelope().message() instanceof ReplicaMessage.Replicate write
                && write.report() == AcknowledgementContent.CURRENT_RECORD;
    }

    /** Returns an update that only its coordinator has stored. */
    private RecordingCallback<WriteResult> updateInFlight() {
        world.holds = message -> message.from() == first && isWrite(message);
        RecordingCallback<WriteResult> update = update("book+pen", read(first, 1));
        world.until(() -> world.held.size() == 2);
        world.holds = message -> (message.from() == first || message.to() == first) && isWrite(message);
        return update;
    }

    /** Delivers what is held, after the delete has had time to reach its quorum, and waits for the requests. */
    private void release(List<RecordingCallback<WriteResult>> requests) {
        world.run(20);
        world.holds = message -> false;
        world.release();
        requests.forEach(request -> assertThat(await(request).failure).isNull());
        world.run(20);
    }

    private void assertValues(String... expected) {
        assertThat(third.values(carts, KEY, 3)).containsExactly(expected);
    }

    @ParameterizedTest
    @EnumSource(Conflicts.class)
    void a_delete_removes_the_result_of_an_update_that_its_quorum_lacks(Conflicts conflicts) {
        start(BucketOptions.builder().conflicts(conflicts));
        RecordingCallback<WriteResult> update = updateInFlight();
        release(List.of(update, second.write(carts, KEY, DELETE, 0)));
        assertValues();
    }

    @Test
    void a_delete_in_a_batch_does_so_too() {
        start(BucketOptions.builder());
        RecordingCallback<WriteResult> update = updateInFlight();
        release(List.of(update, deleteInBatch(second)));
        assertValues();
    }

    private RecordingCallback<WriteResult> deleteInBatch(WorldNode coordinator) {
        RecordingCallback<WriteResult> batch = new RecordingCallback<>();
        coordinator.node.submit(
                carts,
                new BatchRequest(List.of(new KeyedMutation(WorldNode.bytes(KEY), DELETE))),
                CoordinatorOptions.of(0, WorldNode.TIMEOUT),
                batch);
        return batch;
    }

    @Test
    void a_delete_with_a_context_leaves_the_result_of_a_concurrent_update() {
        start(BucketOptions.builder());
        DotSet context = read(second, 2).history();
        RecordingCallback<WriteResult> update = updateInFlight();
        release(List.of(update, second.write(carts, KEY, Mutation.delete(context), 0)));
        assertValues("book+pen");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_value_that_reaches_the_first_replica_during_its_own_delete_cannot_be_updated(boolean inBatch) {
        start(BucketOptions.builder());
        world.holds = message -> message.to() == first && isWrite(message);
        await(second.write(carts, KEY, Mutation.put(WorldNode.bytes("lamp"), 0), 0));
        ReadResult seen = read(second, 1);
        world.holds = message -> (message.from() == first || message.to() == first) && isWrite(message);
        RecordingCallback<WriteResult> delete = inBatch ? deleteInBatch(first) : first.write(carts, KEY, DELETE, 0);
        world.run(20);

        RecordingCallback<WriteResult> update = update("lamp+pen", seen);
        world.run(20);
        release(List.of(delete));

        assertValues();
        assertThat(update.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(update.failure.detail()).contains("a delete of the key is in progress");
        first.put(carts, KEY, "pen");
        assertThat(await(update("pen+ink", read(first, 2))).failure).isNull();
        assertValues("pen+ink");
    }

    /** Starts a delete to which the first replica reports an update's result, and holds back the removal. */
    private RecordingCallback<WriteResult> deleteBetweenItsSteps() {
        updateInFlight();
        world.holds = message -> (message.from() == first && isWrite(message)) || isRemoval(message);
        RecordingCallback<WriteResult> delete = second.write(carts, KEY, DELETE, 0);
        world.until(() -> world.held.stream().anyMatch(UpdateAndDeleteTest::isRemoval));
        world.holds = UpdateAndDeleteTest::isRemoval;
        return delete;
    }

    @Test
    void a_value_that_was_reported_to_a_delete_cannot_be_updated() {
        start(BucketOptions.builder());
        RecordingCallback<WriteResult> delete = deleteBetweenItsSteps();

        RecordingCallback<WriteResult> next = await(update("book+pen+ink", read(first, 1)));

        assertThat(next.failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(next.failure.detail()).contains("a delete of the key is in progress");
        release(List.of(delete));
        assertValues();
        assertThat(await(update("cup", read(first, 2))).failure).isNull();
        assertValues("cup");
    }

    @Test
    void updates_resume_if_the_delete_dies_between_its_steps() {
        start(BucketOptions.builder());
        deleteBetweenItsSteps();
        ReadResult seen = read(first, 1);
        world.loses = message -> message.from() == second;
        world.run(1_000);

        assertThat(await(update("book+pen+ink", seen)).result.conflict()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Conflicts.class)
    void a_delete_removes_the_results_of_updates_that_have_heard_of_it_before_its_message_arrived(Conflicts conflicts) {
        start(BucketOptions.builder().conflicts(conflicts));
        updateInFlight();
        RecordingCallback<WriteResult> delete = second.write(carts, KEY, DELETE, 0);
        world.run(10);
        world.holds = UpdateAndDeleteTest::isFirstStepOfDelete;

        for (String value : List.of("book+pen+ink", "book+pen+ink+cup")) {
            assertThat(await(update(value, read(first, 3))).result.conflict()).isEmpty();
        }
        release(List.of(delete));
        assertValues();
    }

    @Test
    void a_delete_spares_a_value_that_was_created_after_its_effect_was_read() {
        start(BucketOptions.builder());
        assertThat(await(update("book+pen", read(first, 2))).failure).isNull();
        world.run(20);
        world.holds = message -> message.to() == first && isFirstStepOfDelete(message);
        RecordingCallback<WriteResult> delete = second.write(carts, KEY, DELETE, 0);
        world.run(10);

        ReadResult absent = read(second, 3);
        assertThat(absent.siblings()).isEmpty();
        await(update("cup", absent));
        await(update("cup+ink", read(first, 3)));
        assertThat(delete.isDone()).isFalse();
        release(List.of(delete));
        assertValues("cup+ink");
    }

    @Test
    void a_delete_waits_for_a_coordinator_of_updates_that_is_slow() {
        start(BucketOptions.builder());
        RecordingCallback<WriteResult> update = updateInFlight();
        RecordingCallback<WriteResult> delete = second.write(carts, KEY, DELETE, 0);
        world.run(600);

        assertThat(delete.isDone()).isFalse();
        release(List.of(update, delete));
        assertValues();
    }

    @Test
    void only_the_first_deletes_wait_for_a_coordinator_of_updates_that_is_silent() {
        start(BucketOptions.builder());
        world.loses = message -> message.to() == first || message.from() == first;

        RecordingCallback<WriteResult> delete = second.write(carts, KEY, DELETE, 0);
        world.run(1_100);
        assertThat(delete.result).isNotNull();

        RecordingCallback<WriteResult> next = second.write(carts, KEY, DELETE, 0);
        world.run(20);
        assertThat(next.result).isNotNull();
    }
}
