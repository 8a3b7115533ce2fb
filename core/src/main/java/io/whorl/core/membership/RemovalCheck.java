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
import io.whorl.core.ring.state.Safeguard;
import java.util.Optional;

/**
 * A voter's checks of the changes that give up replicas. Two such changes can each be safe, and lose data together. They are
 * therefore checked again for every proposal, against the state that the proposal succeeds. Runs on the cluster lane.
 */
final class RemovalCheck {
    private final MembershipContext context;
    private final NodeId self;

    RemovalCheck(MembershipContext context, NodeId self) {
        this.context = context;
        this.self = self;
    }

    /** Returns true if the change may remove a member. The checks would not see the other changes of its epoch. */
    static boolean needsOwnEpoch(ClusterChange change, Departures departures) {
        return change.lostMember().isPresent()
                || (change instanceof ClusterChange.Admit
                        && !(departures.replaceable().isEmpty()
                                && departures.closed().isEmpty()));
    }

    /** Objects if the member that a change declares lost is connected. This holds for an operator's changes too. */
    Optional<Failure> objectionIfAlive(ClusterState state, ClusterChange change) {
        return change.lostMember()
                .filter(member -> member.equals(self) || context.isConnected(member))
                .map(member -> refusal("member " + state.describe(member) + " responds to voter " + self
                        + ", so it is not lost, and keeps its place: make it leave, or stop it first"));
    }

    /** Objects if the replicas that a change gives up without an operator are needed in this state. */
    Optional<Failure> objection(ClusterState state, ClusterChange change, Safeguard safeguard) {
        if (change instanceof ClusterChange.ExcludeSource exclude) {
            return objectionToExclusion(state, exclude.move());
        }
        if (safeguard == Safeguard.NONE) {
            return Optional.empty();
        }
        return objectionIfAlive(state, change)
                .or(() -> change.lostMember().flatMap(member -> objectionToRemoval(state, member, safeguard)));
    }

    private Optional<Failure> objectionToRemoval(ClusterState state, NodeId member, Safeguard safeguard) {
        return LastCopyCheck.objection(state, member, safeguard, context::isResponsive)
                .map(objection -> refusal("member " + state.describe(member) + " " + objection.reason()));
    }

    private static Optional<Failure> objectionToExclusion(ClusterState state, ClusterChange.MoveId id) {
        return state.layout().moves().stream()
                .filter(move -> move.partition() == id.partition() && move.startEpoch() == id.startEpoch())
                .filter(move -> move.phase() == MovePhase.COPYING)
                // The driver has checked that it reaches the other replicas; this voter need not reach them.
                .filter(move -> !LastCopies.isRebuildable(state, move, node -> true))
                .findFirst()
                .map(move -> refusal("partition " + move.partition() + " cannot be rebuilt without member "
                        + state.describe(move.outgoing().orElseThrow())));
    }

    private static Failure refusal(String reason) {
        return Failure.of(FailureType.CHANGE_REFUSED, Outcome.NOT_APPLIED, reason);
    }
}
