package io.whorl.core.membership.agreement;

import io.whorl.core.message.AgreementMessage.BallotRejected;
import io.whorl.core.message.AgreementMessage.Prepare;
import io.whorl.core.message.AgreementMessage.Promise;
import io.whorl.core.message.AgreementMessage.ProposalAccepted;
import io.whorl.core.message.AgreementMessage.Propose;
import io.whorl.core.message.consensus.Acceptance;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The proposer's state for one Paxos ballot. In phase 1 the proposer collects promises from a majority of the voters,
 * and in phase 2 it collects their acceptances. Immutable.
 *
 * <p>If any promise reports a previously accepted state, the proposer must propose the one with the highest ballot
 * instead of its own, because that state may already have been chosen.
 *
 * @param ballot the ballot
 * @param ownState the state that the proposer wants for the epoch being decided
 * @param voters the acceptors, which are the voters of the previous epoch
 * @param majority the number of voters that form a quorum
 * @param phase the current phase
 * @param responded the voters that have responded positively in this phase, ordered by id
 * @param accepted the highest-ballot acceptance that the promises have reported
 */
public record Proposal(
        Ballot ballot,
        ClusterState ownState,
        List<NodeId> voters,
        int majority,
        ProposalPhase phase,
        List<NodeId> responded,
        Optional<Acceptance> accepted) {

    /** The progress of a ballot. */
    public enum ProposalPhase {
        /** Phase 1: the proposer is waiting for promises. */
        PREPARING,
        /** Phase 2: a majority has promised, and the proposer is waiting for acceptances. */
        PROPOSING,
        /** A majority has accepted, so {@link Proposal#value} is permanently the state of the epoch. */
        CHOSEN,
        /** A voter has promised a higher ballot, so the proposer must retry with a new one. */
        PREEMPTED
    }

    /** Makes immutable copies of the lists. */
    public Proposal {
        Objects.requireNonNull(phase, "phase");
        voters = List.copyOf(voters);
        responded = List.copyOf(responded);
    }

    /** Starts a ballot. The proposer must promise the ballot to itself durably before it sends any message for it. */
    public static Proposal of(Ballot ballot, ClusterState ownState, List<NodeId> voters) {
        return new Proposal(
                ballot, ownState, voters, voters.size() / 2 + 1, ProposalPhase.PREPARING, List.of(), Optional.empty());
    }

    /** Returns the phase 1 request. */
    public Prepare prepare() {
        return new Prepare(ownState.epoch(), ballot);
    }

    /** Returns the phase 2 request. */
    public Propose propose() {
        return new Propose(ballot, value());
    }

    /**
     * Returns the value to propose according to the promises so far: a previously accepted state, or else the
     * proposer's own.
     */
    public ClusterState value() {
        return accepted.map(Acceptance::state).orElse(ownState);
    }

    /** Returns the proposal after a promise. Duplicates and promises for another ballot or phase are ignored. */
    public Proposal on(NodeId from, Promise promise) {
        if (phase != ProposalPhase.PREPARING || !isExpected(from, promise.epoch(), promise.ballot())) {
            return this;
        }
        Optional<Acceptance> highest = accepted;
        if (promise.accepted().isPresent()
                && (highest.isEmpty()
                        || highest.get()
                                        .ballot()
                                        .compareTo(promise.accepted().get().ballot())
                                < 0)) {
            highest = promise.accepted();
        }
        List<NodeId> responders = with(from);
        return isMajority(responders)
                ? new Proposal(ballot, ownState, voters, majority, ProposalPhase.PROPOSING, List.of(), highest)
                : new Proposal(ballot, ownState, voters, majority, phase, responders, highest);
    }

    /** Returns the proposal after an acceptance. Duplicates and acceptances for another ballot or phase are ignored. */
    public Proposal on(NodeId from, ProposalAccepted acceptance) {
        if (phase != ProposalPhase.PROPOSING || !isExpected(from, acceptance.epoch(), acceptance.ballot())) {
            return this;
        }
        List<NodeId> responders = with(from);
        return new Proposal(
                ballot,
                ownState,
                voters,
                majority,
                isMajority(responders) ? ProposalPhase.CHOSEN : phase,
                responders,
                accepted);
    }

    /**
     * Returns the proposal after a rejection. Rejections for another ballot, or after the ballot has ended, are
     * ignored.
     */
    public Proposal on(NodeId from, BallotRejected rejection) {
        boolean waiting = phase == ProposalPhase.PREPARING || phase == ProposalPhase.PROPOSING;
        return waiting && isExpected(from, rejection.epoch(), rejection.ballot())
                ? new Proposal(ballot, ownState, voters, majority, ProposalPhase.PREEMPTED, responded, accepted)
                : this;
    }

    private boolean isExpected(NodeId from, long epoch, Ballot responseBallot) {
        return epoch == ownState.epoch()
                && responseBallot.equals(ballot)
                && voters.contains(from)
                && !responded.contains(from);
    }

    private List<NodeId> with(NodeId voter) {
        List<NodeId> responders = new ArrayList<>(responded);
        responders.add(voter);
        responders.sort(Comparator.naturalOrder());
        return responders;
    }

    private boolean isMajority(List<NodeId> responders) {
        return responders.size() >= majority;
    }
}
