package io.whorl.core.membership.agreement;

import io.whorl.core.message.AgreementMessage.BallotRejected;
import io.whorl.core.message.AgreementMessage.Prepare;
import io.whorl.core.message.AgreementMessage.Promise;
import io.whorl.core.message.AgreementMessage.ProposalAccepted;
import io.whorl.core.message.AgreementMessage.Propose;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.Optional;

/**
 * One node's part in the agreement on the next epoch. Immutable.
 *
 * <p>A node votes in only one Paxos instance: that for the epoch after its latest durable state, and only if that state
 * lists it as a voter. Older epochs are already decided, so the node answers requests for them with its latest state.
 * It cannot vote on later epochs, because it does not know their voters, so it fetches the sender's state instead.
 *
 * @param self this node's id
 * @param known the latest cluster state that is durable on this node
 * @param acceptor its acceptor state for the epoch after {@code known}
 */
public record Voter(NodeId self, ClusterState known, Acceptor acceptor) {

    /**
     * Checks that the components are consistent.
     *
     * @throws IllegalArgumentException if the acceptor state is not for the epoch after the known state
     */
    public Voter {
        if (acceptor.epoch() != known.epoch() + 1) {
            throw new IllegalArgumentException("the acceptor state is for epoch " + acceptor.epoch()
                    + ", but must be for the epoch after " + known.epoch());
        }
    }

    /** Returns a voter that has neither promised nor accepted anything for the epoch after the given state. */
    public static Voter of(NodeId self, ClusterState known) {
        return new Voter(self, known, Acceptor.of(known.epoch() + 1));
    }

    /** Returns this voter with the given acceptor state. */
    public Voter withAcceptor(Acceptor newAcceptor) {
        return new Voter(self, known, newAcceptor);
    }

    /** Returns true if this node votes on the epoch after the known state. */
    public boolean isVoter() {
        return known.voters().contains(self);
    }

    /**
     * Returns this node's ballot for a new attempt. Its round is one above those of the promised ballot and of the
     * ballot that a rejection reported.
     */
    public Ballot nextBallot(Optional<Ballot> reported) {
        long promised = acceptor.promised().map(Ballot::round).orElse(0L);
        return new Ballot(1 + Math.max(promised, reported.map(Ballot::round).orElse(0L)), self);
    }

    /** Handles a phase 1 request. */
    public VoterReaction on(Prepare prepare) {
        Optional<VoterReaction> epochReaction = checkEpoch(prepare.epoch());
        if (epochReaction.isPresent()) {
            return epochReaction.get();
        }
        if (acceptor.hasPromisedHigher(prepare.ballot())) {
            return reject(prepare.ballot());
        }
        return new VoterReaction.StoreAndReply(
                acceptor.promise(prepare.ballot()),
                new Promise(prepare.epoch(), prepare.ballot(), acceptor.accepted()));
    }

    /** Handles a phase 2 request. */
    public VoterReaction on(Propose propose) {
        Optional<VoterReaction> epochReaction = checkEpoch(propose.epoch());
        if (epochReaction.isPresent()) {
            return epochReaction.get();
        }
        if (acceptor.hasPromisedHigher(propose.ballot())) {
            return reject(propose.ballot());
        }
        return new VoterReaction.StoreAndReply(
                acceptor.accept(propose.ballot(), propose.state()),
                new ProposalAccepted(propose.epoch(), propose.ballot()));
    }

    /** Returns the reaction to a request for an epoch on which this node cannot vote now, or empty if it can vote. */
    private Optional<VoterReaction> checkEpoch(long epoch) {
        if (epoch <= known.epoch()) {
            return Optional.of(new VoterReaction.SendReply(new ClusterMessage.StateUpdate(known)));
        }
        if (epoch > acceptor.epoch()) {
            return Optional.of(new VoterReaction.SendReply(new ClusterMessage.FetchState()));
        }
        return isVoter() ? Optional.empty() : Optional.of(new VoterReaction.NoReply());
    }

    private VoterReaction reject(Ballot ballot) {
        return new VoterReaction.SendReply(
                new BallotRejected(acceptor.epoch(), ballot, acceptor.promised().orElseThrow()));
    }
}
