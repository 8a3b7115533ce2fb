package io.whorl.core.ring.state;

import static io.whorl.core.ring.state.ClusterStateDraft.notPossible;

import io.whorl.core.ring.Member;
import io.whorl.core.ring.RetirementState;
import io.whorl.core.ring.state.ClusterChange.ChangeVerdict;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Applies the steps of actor retirement to a {@link ClusterStateDraft}: freezes incarnations that have ended, and then
 * retires them or lifts the freeze.
 */
final class ActorRetirementChanges {
    private final ClusterStateDraft draft;

    ActorRetirementChanges(ClusterStateDraft draft) {
        this.draft = draft;
    }

    ChangeVerdict freeze(ClusterChange.FreezeIncarnations change) {
        Optional<RetirementState.Freeze> current = draft.retirement.freeze();
        TreeSet<Long> unretired = new TreeSet<>(change.incarnations());
        unretired.removeIf(incarnation -> draft.retirement.retired().retirementOf(incarnation) != 0);
        if (unretired.isEmpty()
                || (current.isPresent() && current.get().incarnations().containsAll(unretired))) {
            return ClusterChange.ALREADY_APPLIED;
        }
        if (current.isPresent()) {
            return notPossible("other incarnations have been frozen since epoch "
                    + current.get().number());
        }
        RetirementState.Freeze freeze =
                new RetirementState.Freeze(draft.epoch, List.copyOf(unretired), change.members());
        Optional<String> obstacle = findObstacle(freeze);
        if (obstacle.isPresent()) {
            return notPossible(obstacle.get());
        }
        draft.retirement = new RetirementState(draft.retirement.retired(), Optional.of(freeze));
        return ClusterChange.APPLIED;
    }

    /**
     * Retires the frozen incarnations, provided that every node that could store their dots has reported and that the
     * membership has not changed since.
     */
    ChangeVerdict retire(ClusterChange.RetireIncarnations change) {
        Optional<RetirementState.Freeze> freeze = draft.retirement.freeze(change.number());
        if (freeze.isEmpty()) {
            return ClusterChange.ALREADY_APPLIED;
        }
        Optional<String> obstacle = findObstacle(freeze.get());
        if (obstacle.isPresent()) {
            return notPossible(obstacle.get());
        }
        draft.retirement = new RetirementState(
                draft.retirement.retired().with(change.number(), freeze.get().incarnations()), Optional.empty());
        return ClusterChange.APPLIED;
    }

    ChangeVerdict lift(ClusterChange.LiftFreeze change) {
        if (draft.retirement.freeze(change.number()).isEmpty()) {
            return ClusterChange.ALREADY_APPLIED;
        }
        draft.retirement = new RetirementState(draft.retirement.retired(), Optional.empty());
        return ClusterChange.APPLIED;
    }

    /**
     * Lifts a freeze that cannot lead to a retirement any more. A member that has not reported cannot pass on the frozen
     * actors' records, so the freeze would hold up its moves.
     */
    void liftIfObstructed() {
        draft.retirement
                .freeze()
                .filter(freeze -> findObstacle(freeze).isPresent())
                .ifPresent(freeze -> lift(new ClusterChange.LiftFreeze(freeze.number())));
    }

    private Optional<String> findObstacle(RetirementState.Freeze freeze) {
        if (!freeze.members().equals(draft.members.stream().map(Member::id).toList())) {
            return Optional.of("the membership has changed: actors can be retired only if every member was surveyed");
        }
        if (!draft.moves.isEmpty() || !draft.formerReplicas.isEmpty()) {
            return Optional.of("slots are moving: actors can be retired only while the ring is stable");
        }
        for (long slotChangeEpoch : draft.slotChangeEpochs) {
            if (slotChangeEpoch > freeze.number()) {
                return Optional.of("slots have moved since the incarnations were frozen in epoch " + freeze.number());
            }
        }
        return Optional.empty();
    }
}
