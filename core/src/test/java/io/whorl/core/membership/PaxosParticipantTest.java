package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.message.AgreementMessage;
import io.whorl.core.message.ChangeMessage;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.Message;
import io.whorl.core.message.RecoveryMessage;
import io.whorl.core.message.consensus.Acceptance;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.state.ClonedClusterState;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.NewLineage;
import io.whorl.core.testing.TestWorld;
import io.whorl.core.testing.WorldNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PaxosParticipantTest {
    private final TestWorld world = new TestWorld(1);
    private final List<WorldNode> nodes = world.cluster(3);
    private final WorldNode voter = nodes.get(0);
    private final WorldNode proposer = nodes.get(1);
    private final ClusterState known = voter.node.state().orElseThrow();
    private final ClusterState next = withWeight(2);

    @Test
    void a_voter_responds_only_when_its_acceptance_is_durable() {
        voter.storage.holdsSyncs = true;
        receive(new AgreementMessage.Propose(ballot(5), next));
        assertThat(responses()).isEmpty();

        voter.storage.finishSyncs();
        world.run(10);
        assertThat(responses()).containsExactly(new AgreementMessage.ProposalAccepted(next.epoch(), ballot(5)));
    }

    @Test
    void a_voter_uses_a_ballot_only_when_its_own_promise_is_durable() {
        voter.storage.holdsSyncs = true;
        receive(new ChangeMessage.ChangeRequest(7, new ClusterChange.Reweigh(proposer.id(), 2)));
        assertThat(world.count(AgreementMessage.Prepare.class)).isZero();

        voter.storage.finishSyncs();
        world.run(10);
        assertThat(world.count(AgreementMessage.Prepare.class)).isPositive();
    }

    @Test
    void a_voter_reports_its_acceptance_after_a_power_loss() {
        receive(new AgreementMessage.Propose(ballot(5), next));
        voter.crash();
        voter.start();
        world.until(() -> voter.ready);

        receive(new AgreementMessage.Prepare(next.epoch(), ballot(9)));

        assertThat(responses())
                .containsExactly(new AgreementMessage.Promise(
                        next.epoch(), ballot(9), Optional.of(new Acceptance(ballot(5), next))));
    }

    @Test
    void a_voter_makes_no_promise_for_an_epoch_whose_decision_it_is_storing() {
        voter.storage.holdsSyncs = true;
        receive(new ClusterMessage.StateUpdate(next));

        receive(new AgreementMessage.Prepare(next.epoch(), ballot(9)));
        voter.storage.finishSyncs();
        world.run(10);

        assertThat(responses()).noneMatch(AgreementMessage.Promise.class::isInstance);
    }

    @Test
    void a_node_stops_if_it_receives_a_second_decision_for_an_epoch() {
        voter.storage.holdsSyncs = true;
        receive(new ClusterMessage.StateUpdate(next));
        assertThat(voter.stopReason).isNull();

        receive(new ClusterMessage.StateUpdate(withWeight(3)));

        assertThat(voter.stopReason).contains("received a cluster state for epoch " + next.epoch());
    }

    @Test
    void a_node_ignores_a_decision_of_another_cluster_or_lineage() {
        receive(new ClusterMessage.StateUpdate(ClonedClusterState.of(next, "staging")));
        ClusterState recovered =
                NewLineage.after(known, List.of(voter.id()), 77).orElseThrow();
        receive(new ClusterMessage.StateUpdate(recovered));
        receive(new RecoveryMessage.Recovered(known.lineage() + 1, recovered));

        assertThat(new MembershipStore(voter.storage).state()).contains(known);
    }

    @Test
    void a_change_whose_epoch_goes_to_another_proposal_is_proposed_again() {
        world.loses = sent -> sent.is(AgreementMessage.class);
        receive(new ChangeMessage.ChangeRequest(7, new ClusterChange.CreateBucket("b", BucketOptions.defaults())));
        receive(new ClusterMessage.StateUpdate(next));
        assertThat(world.count(ChangeMessage.ChangeApplied.class)).isZero();

        world.loses = sent -> false;
        world.until(() -> voter.node.state().orElseThrow().bucket("b").isPresent());
    }

    private ClusterState withWeight(int weight) {
        return known.after(new ClusterChange.Reweigh(proposer.id(), weight)).state();
    }

    private Ballot ballot(long round) {
        return new Ballot(round, proposer.id());
    }

    private void receive(ClusterMessage message) {
        world.sent.clear();
        voter.receive(proposer, new Envelope(0, known.epoch(), message));
        world.run(10);
    }

    private List<Message> responses() {
        return world.sent.stream()
                .filter(sent -> sent.from() == voter && sent.is(AgreementMessage.class))
                .map(sent -> sent.envelope().message())
                .toList();
    }
}
