package io.whorl.core.membership.agreement;

import io.whorl.core.membership.agreement.Proposal.ProposalPhase;
import io.whorl.core.message.AgreementMessage.BallotRejected;
import io.whorl.core.message.AgreementMessage.Prepare;
import io.whorl.core.message.AgreementMessage.Promise;
import io.whorl.core.message.AgreementMessage.ProposalAccepted;
import io.whorl.core.message.AgreementMessage.Propose;
import io.whorl.core.message.ClusterMessage;
import io.whorl.core.message.consensus.Ballot;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.List;
import java.util.Optional;

/** A node of the model. It drives the production types by the rules of their package, unless it has a {@link Flaw}. */
final class AgreementModelNode {
    private final AgreementModel.SearchScope scope;
    private final Flaw flaw;

    /** A node's volatile state. While the node is storing a newer cluster state, it ignores all messages. */
    record Memory(Voter voter, boolean adopting, Optional<Proposal> proposal, Optional<Ballot> reportedBallot) {

        /** Returns the memory of a node that has just started from its disk. */
        static Memory of(Voter disk) {
            return new Memory(disk, false, Optional.empty(), Optional.empty());
        }

        Memory with(Voter other) {
            return new Memory(other, adopting, proposal, reportedBallot);
        }

        Memory with(Proposal other) {
            return new Memory(voter, adopting, Optional.of(other), reportedBallot);
        }
    }

    /**
     * A write that awaits its sync: the disk content after the sync, the packets to send then, and whether the node
     * then knows a new cluster state.
     */
    record UnsyncedWrite(Voter disk, List<Packet> sends, boolean adopts) {}

    /**
     * A message in flight. A null sender means that any node could have sent it, and a null receiver means all nodes.
     */
    record Packet(NodeId from, NodeId to, ClusterMessage message) {}

    /** The result of a step: the node's new memory, its writes, and the packets that it sends immediately. */
    record Effect(Memory memory, List<UnsyncedWrite> stores, List<Packet> sends) {
        static Effect of(Memory memory) {
            return new Effect(memory, List.of(), List.of());
        }

        Effect sending(Packet... packets) {
            return new Effect(memory, stores, List.of(packets));
        }

        Effect storing(UnsyncedWrite... writes) {
            return new Effect(memory, List.of(writes), sends);
        }
    }

    AgreementModelNode(AgreementModel.SearchScope scope, Flaw flaw) {
        this.scope = scope;
        this.flaw = flaw;
    }

    /** Returns true if the node can start a ballot. */
    boolean mayBegin(Memory memory) {
        Voter voter = memory.voter();
        return voter.known().epoch() < scope.lastEpoch() && voter.isVoter() && !memory.adopting();
    }

    /** Starts the node's next ballot. */
    Effect begin(int node, int attempt, Memory memory) {
        Voter voter = memory.voter();
        NodeId self = voter.self();
        ClusterState own = scope.desiredStates().stateFor(voter.known(), node, attempt);
        Proposal proposal = flaw.proposal(Proposal.of(
                voter.nextBallot(memory.reportedBallot()), own, voter.known().voters()));
        VoterReaction.StoreAndReply durableReply = (VoterReaction.StoreAndReply) voter.on(proposal.prepare());
        Voter promised = voter.withAcceptor(durableReply.acceptor());
        Packet prepare = new Packet(self, null, proposal.prepare());
        Packet promise = new Packet(self, self, durableReply.message());
        Effect effect = Effect.of(memory.with(promised).with(proposal));
        if (flaw == Flaw.PREPARED_BEFORE_OWN_PROMISE) {
            return effect.storing(new UnsyncedWrite(promised, List.of(promise), false))
                    .sending(prepare);
        }
        return effect.storing(new UnsyncedWrite(promised, List.of(prepare, promise), false));
    }

    /** Handles a delivered packet. */
    Effect onPacket(Memory memory, Packet packet) {
        Effect noEffect = Effect.of(memory);
        ClusterMessage message = packet.message();
        if (memory.adopting()) {
            return noEffect;
        }
        if (message instanceof ClusterMessage.StateUpdate announcement) {
            return announcement.state().epoch() > memory.voter().known().epoch()
                    ? adopt(memory, announcement.state())
                    : noEffect;
        }
        if (message instanceof Prepare prepare) {
            boolean own = packet.from().equals(memory.voter().self());
            return own ? noEffect : react(memory, packet.from(), memory.voter().on(prepare));
        }
        if (message instanceof Propose propose) {
            return react(memory, packet.from(), memory.voter().on(propose));
        }
        return memory.proposal()
                .map(proposal -> onResponse(memory, proposal, packet))
                .orElse(noEffect);
    }

    private Effect react(Memory memory, NodeId requester, VoterReaction reaction) {
        NodeId self = memory.voter().self();
        if (reaction instanceof VoterReaction.StoreAndReply durableReply) {
            Voter updated = memory.voter().withAcceptor(durableReply.acceptor());
            Packet reply = new Packet(self, requester, durableReply.message());
            Effect effect = Effect.of(memory.with(updated));
            if (flaw == Flaw.PROMISE_NOT_STORED && durableReply.message() instanceof Promise) {
                return effect.sending(reply);
            }
            if (flaw == Flaw.ANSWERED_BEFORE_SYNC) {
                return effect.storing(new UnsyncedWrite(updated, List.of(), false))
                        .sending(reply);
            }
            return effect.storing(new UnsyncedWrite(updated, List.of(reply), false));
        }
        if (reaction instanceof VoterReaction.SendReply reply) {
            if (reply.message() instanceof ClusterMessage.StateUpdate) {
                return Effect.of(memory).sending(new Packet(null, null, reply.message()));
            }
            if (reply.message() instanceof BallotRejected) {
                return Effect.of(memory).sending(new Packet(self, requester, reply.message()));
            }
        }
        return Effect.of(memory);
    }

    private Effect onResponse(Memory memory, Proposal proposal, Packet packet) {
        NodeId self = memory.voter().self();
        if (packet.message() instanceof BallotRejected rejection) {
            boolean preempted = proposal.on(packet.from(), rejection).phase() == ProposalPhase.PREEMPTED;
            return preempted
                    ? Effect.of(new Memory(memory.voter(), false, Optional.empty(), Optional.of(rejection.promised())))
                    : Effect.of(memory);
        }
        Proposal next = packet.message() instanceof Promise promise
                ? proposal.on(packet.from(), promise)
                : proposal.on(packet.from(), (ProposalAccepted) packet.message());
        if (next.phase() == ProposalPhase.CHOSEN) {
            return adopt(memory, flaw.value(next));
        }
        Effect effect = Effect.of(memory.with(next));
        boolean proposes = next.phase() == ProposalPhase.PROPOSING && proposal.phase() == ProposalPhase.PREPARING;
        return proposes ? effect.sending(new Packet(self, null, new Propose(next.ballot(), flaw.value(next)))) : effect;
    }

    private Effect adopt(Memory memory, ClusterState newer) {
        NodeId self = memory.voter().self();
        Memory adopting = new Memory(memory.voter(), true, Optional.empty(), Optional.empty());
        UnsyncedWrite known = new UnsyncedWrite(
                Voter.of(self, newer), List.of(new Packet(null, null, new ClusterMessage.StateUpdate(newer))), true);
        Effect effect = Effect.of(adopting);
        if (flaw == Flaw.FORGOTTEN_BEFORE_KNOWN) {
            Voter forgotten = Voter.of(self, memory.voter().known());
            return effect.storing(new UnsyncedWrite(forgotten, List.of(), false), known);
        }
        return effect.storing(known);
    }
}
