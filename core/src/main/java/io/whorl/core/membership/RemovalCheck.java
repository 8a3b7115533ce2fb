package io.whorl.core.membership;

import io.whorl.api.Outcome;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.Move.MovePhase;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.Departures;
import io.whorl.core.ring.state.LastCopies;
import io.whorl.core.ring.state.LastCopyCheck;
import io.whorl.core.ring.state.MemberFacts;
import io.whorl.core.ring.state.RemovalRule;
import io.whorl.core.ring.state.Safeguard;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A voter's check of the changes that give up replicas without an operator. Two such changes can each be safe, and lose data
 * together. They are therefore checked again for every proposal, against the state that the proposal succeeds.
 *
 * <p>The requester has checked that the other replicas respond. This check counts every replica except those of closed members, so a cut
 * link of the voter does not prevent a removal.
 */
public final class RemovalCheck {
    private static final Predicate<NodeId> EVERY_MEMBER = member -> true;

    private RemovalCheck() {}

    /** Returns true if the change may give up replicas. The check would not see the other changes of its epoch. */
    static boolean needsOwnEpoch(ClusterChange change, Departures departures) {
        boolean hasPredecessors = !departures.unresponsive().isEmpty();
        return change.lostMember().isPresent()
                || change instanceof ClusterChange.ExcludeSource
                || (change instanceof ClusterChange.Admit && hasPredecessors);
    }

    /** Objects if the replicas that a change gives up are needed in this state. */
    public static Optional<Failure> objection(
            ClusterState state, ClusterChange change, Safeguard safeguard, Departures departures) {
        Optional<String> reason = change instanceof ClusterChange.ExcludeSource exclude
                ? objectionToExclusion(state, exclude.move())
                : change.lostMember()
                        .flatMap(member -> objectionToRemoval(state, change, safeguard, departures)
                                .map(objection -> "member " + state.describe(member) + " " + objection.reason()));
        return reason.map(text -> Failure.of(FailureType.CHANGE_REFUSED, Outcome.NOT_APPLIED, text));
    }

    private static Optional<LastCopyCheck.Objection> objectionToRemoval(
            ClusterState state, ClusterChange change, Safeguard safeguard, Departures departures) {
        NodeId member = change.lostMember().orElseThrow();
        Predicate<NodeId> remains = other -> departures
                .of(other)
                .filter(facts -> facts.presence() == MemberFacts.Presence.CLOSED)
                .isEmpty();
        boolean wasInEveryMajority = departures
                .of(member)
                .filter(facts -> facts.observer().wasInEveryMajority())
                .isPresent();
        boolean hasSuccessor = !(change instanceof ClusterChange.Remove);
        LastCopyCheck copies = new LastCopyCheck(state, member, remains, wasInEveryMajority && !hasSuccessor);
        // The cluster may have shrunk since the request.
        boolean mayServeAlone = !hasSuccessor && remains.test(member) && RemovalRule.leavesOneMember(state, member);
        return mayServeAlone && safeguard == Safeguard.WRITES ? copies.strictObjection() : copies.objection(safeguard);
    }

    private static Optional<String> objectionToExclusion(ClusterState state, ClusterChange.MoveId id) {
        return state.layout().moves().stream()
                .filter(move -> move.partition() == id.partition() && move.startEpoch() == id.startEpoch())
                .filter(move ->
                        move.phase() == MovePhase.COPYING && !LastCopies.isRebuildable(state, move, EVERY_MEMBER))
                .findFirst()
                .map(move -> "partition " + move.partition() + " cannot be rebuilt without member "
                        + state.describe(move.outgoing().orElseThrow()));
    }
}
