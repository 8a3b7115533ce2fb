package io.whorl.core.membership.agreement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.BucketOptions;
import io.whorl.core.membership.agreement.Proposal.ProposalPhase;
import io.whorl.core.message.AgreementMessage.BallotRejected;
import io.whorl.core.message.AgreementMessage.Prepare;
import io.whorl.core.message.AgreementMessage.Promise;
import io.whorl.core.message.AgreementMessage.ProposalAccepted;
import io.whorl.core.message.AgreementMessage.Propose;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.consensus.Acceptance;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.testing.TestStorage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VoterTest {
    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);
    private static final NodeId THREE = new NodeId(3);
    private static final ClusterState FIRST = ClusterState.bootstrap(
            new ClusterId(7), "cluster", List.of(member(ONE), member(TWO), member(THREE)), 1, List.of());
    private static final ClusterState SECOND = withBucket(FIRST, "second");
    private static final ClusterState OTHER = withBucket(FIRST, "other");

    @Test
    void a_promise_reports_the_accepted_proposal() {
        Voter voter = Voter.of(ONE, FIRST);
        VoterReaction.StoreAndReply accepted =
                (VoterReaction.StoreAndReply) voter.on(new Propose(ballot(1, TWO), SECOND));
        assertThat(accepted.message()).isEqualTo(new ProposalAccepted(2, ballot(1, TWO)));

        VoterReaction.StoreAndReply promised = (VoterReaction.StoreAndReply)
                voter.withAcceptor(accepted.acceptor()).on(new Prepare(2, ballot(2, THREE)));

        assertThat(promised.message())
                .isEqualTo(new Promise(2, ballot(2, THREE), Optional.of(new Acceptance(ballot(1, TWO), SECOND))));
        assertThat(promised.acceptor().promised()).contains(ballot(2, THREE));
    }

    @Test
    void rejects_a_lower_ballot_and_reports_the_promised_one() {
        Voter voter = promised(Voter.of(ONE, FIRST), ballot(2, TWO));

        VoterReaction rejection = new VoterReaction.SendReply(new BallotRejected(2, ballot(1, THREE), ballot(2, TWO)));
        assertThat(voter.on(new Prepare(2, ballot(1, THREE)))).isEqualTo(rejection);
        assertThat(voter.on(new Propose(ballot(1, THREE), SECOND))).isEqualTo(rejection);
        assertThat(voter.on(new Prepare(2, ballot(2, TWO)))).isInstanceOf(VoterReaction.StoreAndReply.class);
    }

    @Test
    void votes_only_on_the_epoch_after_the_known_state() {
        ClusterMessage state = new ClusterMessage.StateUpdate(SECOND);
        Voter voter = Voter.of(ONE, SECOND);

        assertThat(voter.on(new Prepare(2, ballot(1, TWO)))).isEqualTo(new VoterReaction.SendReply(state));
        assertThat(voter.on(new Propose(ballot(1, TWO), OTHER))).isEqualTo(new VoterReaction.SendReply(state));
        assertThat(voter.on(new Prepare(4, ballot(1, TWO))))
                .isEqualTo(new VoterReaction.SendReply(new ClusterMessage.FetchState()));
        assertThat(Voter.of(new NodeId(9), SECOND).on(new Prepare(3, ballot(1, TWO))))
                .isEqualTo(new VoterReaction.NoReply());
    }

    @Test
    void the_next_ballot_is_above_the_promised_and_the_reported_ballot() {
        Voter voter = promised(Voter.of(ONE, FIRST), ballot(4, TWO));

        assertThat(voter.nextBallot(Optional.empty())).isEqualTo(ballot(5, ONE));
        assertThat(voter.nextBallot(Optional.of(ballot(9, TWO)))).isEqualTo(ballot(10, ONE));
        assertThat(ballot(4, TWO)).isGreaterThan(ballot(4, ONE));
    }

    @Test
    void a_proposal_adopts_the_state_with_the_highest_ballot_among_its_promises() {
        Proposal proposal = Proposal.of(ballot(5, ONE), SECOND, List.of(ONE, TWO, THREE));
        Acceptance low = new Acceptance(ballot(1, TWO), OTHER);
        Acceptance high = new Acceptance(ballot(3, TWO), SECOND);

        Proposal proposing = proposal.on(ONE, new Promise(2, ballot(5, ONE), Optional.of(high)))
                .on(ONE, new Promise(2, ballot(5, ONE), Optional.empty()))
                .on(TWO, new Promise(2, ballot(5, ONE), Optional.of(low)));

        assertThat(proposing.phase()).isEqualTo(ProposalPhase.PROPOSING);
        assertThat(proposing.value()).isEqualTo(SECOND);
    }

    @Test
    void ignores_responses_for_other_ballots_or_phases_and_from_non_voters() {
        Proposal proposal = Proposal.of(ballot(5, ONE), SECOND, List.of(ONE, TWO, THREE));

        assertThat(proposal.on(ONE, new Promise(2, ballot(4, ONE), Optional.empty())))
                .isEqualTo(proposal);
        assertThat(proposal.on(ONE, new Promise(3, ballot(5, ONE), Optional.empty())))
                .isEqualTo(proposal);
        assertThat(proposal.on(new NodeId(9), new Promise(2, ballot(5, ONE), Optional.empty())))
                .isEqualTo(proposal);
        assertThat(proposal.on(ONE, new ProposalAccepted(2, ballot(5, ONE)))).isEqualTo(proposal);
        assertThat(proposal.responded()).isEmpty();
    }

    @Test
    void the_acceptor_state_survives_a_restart() {
        TestStorage storage = new TestStorage();
        AgreementStore store = new AgreementStore(storage);
        assertThat(store.loadVoter(ONE, FIRST)).isEqualTo(Voter.of(ONE, FIRST));

        Voter voter = promised(Voter.of(ONE, FIRST), ballot(2, TWO));
        store.save(voter.acceptor());
        assertThat(store.loadVoter(ONE, FIRST)).isEqualTo(voter);

        VoterReaction.StoreAndReply accepted =
                (VoterReaction.StoreAndReply) voter.on(new Propose(ballot(300, THREE), SECOND));
        store.save(accepted.acceptor());
        assertThat(store.loadVoter(ONE, FIRST)).isEqualTo(voter.withAcceptor(accepted.acceptor()));

        WriteBatch batch = new WriteBatch();
        AgreementStore.delete(batch);
        storage.apply(batch);
        assertThat(store.loadVoter(ONE, SECOND)).isEqualTo(Voter.of(ONE, SECOND));
    }

    @Test
    void a_derived_cluster_keeps_the_promise_and_the_accepted_proposal() {
        TestStorage storage = new TestStorage();
        AgreementStore store = new AgreementStore(storage);
        WriteBatch batch = new WriteBatch();
        store.replace(batch, state -> OTHER);
        assertThat(batch.isEmpty()).as("without an acceptor state").isTrue();
        Optional<Ballot> promise = Optional.of(ballot(3, THREE));
        store.save(new Acceptor(2, promise, Optional.of(new Acceptance(ballot(2, TWO), SECOND))));

        store.replace(batch, state -> OTHER);
        storage.apply(batch);

        assertThat(store.loadVoter(ONE, FIRST).acceptor())
                .isEqualTo(new Acceptor(2, promise, Optional.of(new Acceptance(ballot(2, TWO), OTHER))));
    }

    @Test
    void does_not_vote_if_the_stored_acceptor_state_is_corrupt() {
        TestStorage storage = new TestStorage();
        AgreementStore store = new AgreementStore(storage);
        store.save(promised(Voter.of(ONE, FIRST), ballot(2, TWO)).acceptor());

        assertThatThrownBy(() -> store.loadVoter(ONE, SECOND))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("acceptor state for the epoch after 2");
        storage.apply(new WriteBatch().put(Space.META, "agreement".getBytes(), new byte[] {1, 2, 3, 4, 5, 6, 7}));
        assertThatThrownBy(() -> store.loadVoter(ONE, FIRST))
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.kind()).isEqualTo(StorageErrorType.CORRUPTION));
    }

    @Test
    void a_higher_acceptance_in_a_later_promise_replaces_a_lower_one() {
        Proposal proposal = Proposal.of(ballot(5, ONE), SECOND, List.of(ONE, TWO, THREE))
                .on(ONE, new Promise(2, ballot(5, ONE), Optional.of(new Acceptance(ballot(1, ONE), SECOND))))
                .on(TWO, new Promise(2, ballot(5, ONE), Optional.of(new Acceptance(ballot(3, TWO), OTHER))));

        assertThat(proposal.propose().state()).isEqualTo(OTHER);
    }

    @Test
    void each_phase_needs_the_responses_of_a_majority_of_different_voters() {
        Promise promise = new Promise(2, ballot(5, ONE), Optional.empty());
        ProposalAccepted accepted = new ProposalAccepted(2, ballot(5, ONE));

        Proposal proposal = Proposal.of(ballot(5, ONE), SECOND, List.of(ONE, TWO, THREE))
                .on(ONE, promise)
                .on(ONE, promise);
        assertThat(proposal.phase()).isEqualTo(ProposalPhase.PREPARING);

        proposal = proposal.on(TWO, promise).on(THREE, accepted).on(THREE, accepted);
        assertThat(proposal.phase()).isEqualTo(ProposalPhase.PROPOSING);
        assertThat(proposal.on(ONE, accepted).phase()).isEqualTo(ProposalPhase.CHOSEN);
    }

    @Test
    void a_promise_does_not_erase_the_accepted_proposal() {
        Acceptor acceptor = Acceptor.of(2).accept(ballot(1, TWO), SECOND).promise(ballot(2, THREE));

        assertThat(acceptor.accepted()).contains(new Acceptance(ballot(1, TWO), SECOND));
    }

    private static Voter promised(Voter voter, Ballot ballot) {
        return voter.withAcceptor(((VoterReaction.StoreAndReply)
                        voter.on(new Prepare(voter.acceptor().epoch(), ballot)))
                .acceptor());
    }

    private static Ballot ballot(long round, NodeId proposer) {
        return new Ballot(round, proposer);
    }

    private static Member member(NodeId node) {
        return Member.of(node, new Address("node", (int) node.value()));
    }

    private static ClusterState withBucket(ClusterState state, String bucket) {
        return state.after(new ClusterChange.CreateBucket(bucket, BucketOptions.defaults()))
                .state();
    }
}
