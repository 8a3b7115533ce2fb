package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.membership.agreement.Acceptor;
import io.whorl.core.membership.agreement.AgreementStore;
import io.whorl.core.membership.agreement.Voter;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.RecoveryMessage;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.testing.RecordingCallback;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterRecoveryTest {
    private final TestWorld world = new TestWorld(1);
    private List<WorldNode> nodes;
    private List<WorldNode> survivors;
    private WorldNode first;
    private WorldNode last;

    @Test
    void a_recovery_waits_for_every_survivor_and_ignores_the_responses_to_an_earlier_attempt() {
        start(6);
        loseOthers();
        world.holds = sent -> sent.from() == last && sent.is(RecoveryMessage.class);
        assertThat(await(recover(survivors)).failure.detail()).contains(last.id() + "] did not respond");

        RecordingCallback<ClusterState> second = recover(survivors);
        world.release();
        world.run(100);
        assertThat(second.isDone()).isFalse();

        world.release();
        assertThat(await(second).failure).isNull();
    }

    @Test
    void a_recovery_does_not_leave_out_a_connected_member() {
        start(5);
        loseOthers();

        assertThat(await(recover(List.of(first))).failure.detail())
                .contains(last.id().toString(), "is connected");
    }

    @Test
    void a_recovery_keeps_a_change_that_only_another_survivor_knows() {
        start(5);
        world.loses = sent -> sent.to() == first && !sent.is(RecoveryMessage.class);
        BucketDefinition missed = last.bucket("missed", BucketOptions.defaults());
        loseOthers();
        assertThat(state(first).bucket("missed")).isEmpty();

        assertThat(await(recover(survivors)).result.bucket("missed")).contains(missed);
    }

    @Test
    void a_survivor_rejects_the_proposal_of_another_lineage() {
        start(5);
        loseOthers();

        receive(last, first, new RecoveryMessage.ProposeRecovery(7, state(last).lineage() + 1, ids(survivors)));

        assertThat(world.count(RecoveryMessage.RecoveryRejected.class)).isOne();
        assertThat(world.count(RecoveryMessage.RecoveryAgreed.class)).isZero();
    }

    @Test
    void a_recovery_fails_until_its_state_can_be_stored() {
        start(3);
        loseOthers();
        first.storage.full = true;
        assertThat(await(recover(survivors)).failure.kind()).isEqualTo(FailureType.STORAGE_FULL);

        first.storage.full = false;
        assertThat(await(recover(survivors)).result.voters()).containsExactly(first.id());
    }

    @Test
    void a_recovery_discards_the_promises_of_the_former_lineage() {
        start(3);
        loseOthers();
        AgreementStore store = new AgreementStore(first.storage);
        store.save(new Acceptor(state(first).epoch() + 1, Optional.of(new Ballot(5, first.id())), Optional.empty()));

        ClusterState recovered = await(recover(survivors)).result;

        assertThat(store.loadVoter(first.id(), recovered)).isEqualTo(Voter.of(first.id(), recovered));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_lost_member_that_returns_after_further_changes_learns_of_its_removal(boolean survivorRestarts) {
        start(3);
        loseOthers();
        await(recover(survivors));
        first.bucket("later", BucketOptions.defaults());
        if (survivorRestarts) {
            first.crash();
            first.start();
        }

        WorldNode lost = world.node(first == world.node(0) ? 1 : 0);
        lost.start();
        world.run(5_000);

        assertThat(lost.stopReason).contains("is not a member");
    }

    /** Starts a cluster, and chooses as survivors all members except a majority of the voters. */
    private void start(int size) {
        nodes = world.cluster(size);
        world.run(100);
        List<NodeId> voters = state(nodes.get(0)).voters();
        List<NodeId> majority = voters.subList(0, voters.size() / 2 + 1);
        survivors = nodes.stream().filter(node -> !majority.contains(node.id())).toList();
        first = survivors.get(0);
        last = survivors.get(survivors.size() - 1);
    }

    private void loseOthers() {
        nodes.stream().filter(node -> !survivors.contains(node)).forEach(WorldNode::kill);
        world.run(100);
    }

    private RecordingCallback<ClusterState> recover(List<WorldNode> named) {
        RecordingCallback<ClusterState> callback = new RecordingCallback<>();
        first.node.changeSubmitter().recoverFrom(ids(named), WorldNode.TIMEOUT, callback);
        return callback;
    }

    private <T> RecordingCallback<T> await(RecordingCallback<T> callback) {
        world.until(callback::isDone);
        return callback;
    }

    private void receive(WorldNode to, WorldNode from, RecoveryMessage message) {
        to.receive(from, new Envelope(0, state(from).epoch(), message));
        world.run(10);
    }

    private static List<NodeId> ids(List<WorldNode> members) {
        return members.stream().map(WorldNode::id).toList();
    }

    private static ClusterState state(WorldNode node) {
        return node.node.state().orElseThrow();
    }
}
