package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.ChangeMessage;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that has missed cluster changes learns them when a caller asks for the newest state. */
class StateRefreshTest {
    private final TestWorld world = new TestWorld(3);
    private final List<WorldNode> nodes = world.cluster(3);
    private final List<NodeId> voters = nodes.get(0).node.state().orElseThrow().voters();
    /** The last voter, which decides no change while the voters before it are up. */
    private final WorldNode last = node(2);

    private WorldNode node(int voter) {
        return nodes.stream()
                .filter(node -> node.id().equals(voters.get(voter)))
                .findFirst()
                .orElseThrow();
    }

    private static RecordingCallback<ClusterState> findNewest(WorldNode node) {
        RecordingCallback<ClusterState> callback = new RecordingCallback<>();
        node.node.findNewest(WorldNode.TIMEOUT, callback);
        return callback;
    }

    private void createWithoutNotifyingLast(String name) {
        world.loses = sent -> sent.to() == last && sent.is(ClusterMessage.StateUpdate.class);
        node(0).bucket(name, BucketOptions.defaults());
        assertThat(last.node.state().orElseThrow().bucket(name)).isEmpty();
    }

    @Test
    void missed_changes_are_known_before_the_callback_is_called() {
        createWithoutNotifyingLast("missed");
        RecordingCallback<ClusterState> callback = findNewest(last);
        world.until(callback::isDone);
        assertThat(callback.result.bucket("missed")).isPresent();
        assertThat(last.node.state()).contains(callback.result);
    }

    @Test
    void a_caller_that_arrives_during_a_refresh_gets_a_refresh_of_its_own() {
        RecordingCallback<ClusterState> first = findNewest(last);
        world.run(0);
        createWithoutNotifyingLast("between");
        RecordingCallback<ClusterState> second = findNewest(last);
        world.until(() -> first.isDone() && second.isDone());
        assertThat(second.result.bucket("between")).isPresent();
    }

    @Test
    void a_majority_of_the_voters_suffices() {
        createWithoutNotifyingLast("missed");
        world.holds = sent -> sent.to() == node(0) || sent.from() == node(0);

        RecordingCallback<ClusterState> callback = findNewest(last);
        world.run(20);

        assertThat(callback.isDone()).isTrue();
        assertThat(callback.result.bucket("missed")).isPresent();
    }

    @Test
    void waits_for_a_slow_voter_that_alone_knows_a_decision() {
        world.loses = sent -> sent.is(ClusterMessage.StateUpdate.class) || sent.to() == last;
        node(0).bucket("decided", BucketOptions.defaults());
        world.loses = sent -> sent.is(ClusterMessage.StateUpdate.class);
        world.delays = sent -> sent.from() == node(0) ? 300 * TestWorld.MILLISECOND : 0;

        List<RecordingCallback<ClusterState>> callbacks = List.of(findNewest(last), findNewest(node(1)));
        world.run(400);

        assertThat(callbacks)
                .allMatch(callback -> callback.result.bucket("decided").isPresent());
    }

    @Test
    void waits_briefly_for_silent_voters_and_not_at_all_for_disconnected_ones() {
        world.loses = sent -> sent.to() != last;
        RecordingCallback<ClusterState> silent = findNewest(last);
        world.run(900);
        assertThat(silent.isDone()).isFalse();
        world.run(200);
        assertThat(silent.result).isEqualTo(last.node.state().orElseThrow());
        node(0).kill();
        node(1).kill();
        world.run(10);
        RecordingCallback<ClusterState> absent = findNewest(last);
        world.run(10);
        assertThat(absent.result).isNotNull();
    }

    @Test
    void a_voter_that_is_still_storing_its_first_state_responds_as_soon_as_that_is_durable() {
        TestWorld founding = new TestWorld(4);
        WorldNode[] founders = {founding.node(0), founding.node(1), founding.node(2)};
        WorldNode slow = founders[2];
        for (WorldNode founder : founders) {
            founder.contacts(founders);
            founder.start();
        }
        founding.until(() ->
                founding.sent.stream().anyMatch(sent -> sent.from() == slow && sent.is(ClusterMessage.Vote.class)));
        slow.storage.holdsSyncs = true;
        founding.until(() -> founders[0].ready);
        founders[1].kill();

        RecordingCallback<ClusterState> callback = findNewest(founders[0]);
        founding.run(20);
        assertThat(callback.isDone()).isFalse();
        slow.storage.holdsSyncs = false;
        slow.storage.finishSyncs();
        founding.run(20);

        assertThat(callback.result).isNotNull();
    }

    @Test
    void fails_with_node_closed_when_the_node_closes() {
        world.loses = sent -> sent.to() != last;
        RecordingCallback<ClusterState> callback = findNewest(last);
        world.run(10);
        last.close();
        world.until(callback::isDone);
        assertThat(callback.failure.kind()).isEqualTo(FailureType.NODE_CLOSED);
    }

    @Test
    void responses_to_an_earlier_refresh_do_not_count() {
        world.until(findNewest(last)::isDone);
        List<TestWorld.SentMessage> earlier = world.sent.stream()
                .filter(sent -> sent.is(ChangeMessage.ChangeApplied.class))
                .toList();
        createWithoutNotifyingLast("missed");

        earlier.forEach(world::deliver);
        RecordingCallback<ClusterState> callback = findNewest(last);
        world.until(callback::isDone);

        assertThat(callback.result.bucket("missed")).isPresent();
    }
}
