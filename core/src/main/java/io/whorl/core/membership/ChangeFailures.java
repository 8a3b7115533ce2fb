package io.whorl.core.membership;

import io.whorl.api.Outcome;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Failure.GeneralFailure;
import io.whorl.core.message.value.Failure.OverloadFailure;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterChange.ChangeRejected;
import io.whorl.core.ring.state.ClusterState;
import java.util.List;

/** Creates the failures of cluster changes, with messages for the user who sees the exception. */
final class ChangeFailures {
    private ChangeFailures() {}

    static Failure of(ChangeRejected rejection) {
        FailureType kind = switch (rejection.category()) {
            case MISMATCH, INVALID -> FailureType.BUCKET_MISMATCH;
            case NOT_POSSIBLE -> FailureType.CHANGE_REFUSED;
        };
        return Failure.of(kind, Outcome.NOT_APPLIED, rejection.reason());
    }

    /**
     * Returns the failure with another outcome. If the outcome is unknown, a kind that implies "not applied" is
     * replaced as well.
     */
    static Failure withOutcome(Outcome outcome, Failure failure) {
        if (outcome == Outcome.UNKNOWN && failure instanceof OverloadFailure) {
            return new GeneralFailure(FailureType.REPLICAS_FAILED, outcome, 0, 1, failure.detail());
        }
        if (outcome == Outcome.UNKNOWN
                && failure instanceof GeneralFailure general
                && general.kind() == FailureType.QUORUM_UNAVAILABLE) {
            return new GeneralFailure(
                    FailureType.REPLICAS_FAILED, outcome, general.responded(), general.required(), general.detail());
        }
        return failure.withOutcome(outcome);
    }

    /** Returns true if no other voter can give a different response. */
    static boolean isFinal(Failure failure) {
        return failure.kind() == FailureType.BUCKET_MISMATCH || failure.kind() == FailureType.CHANGE_REFUSED;
    }

    static String noMajority(ClusterState state, NodeId requester, List<NodeId> missing) {
        int voterCount = state.voters().size();
        return "changes of the cluster need " + (voterCount / 2 + 1) + " of its " + voterCount + " voters, but node "
                + requester
                + " cannot reach " + missing.stream().map(state::describe).toList()
                + ". Start them; if a majority of the voters is permanently lost, call recoverFrom on a surviving node"
                + " to appoint new voters. Never do so while they run behind a cut link, which would leave two clusters."
                + " Reads and writes need no voters, but they too fail while too few"
                + " nodes are reachable for their quorum";
    }

    static Failure timedOut(ClusterState state, ClusterChange change) {
        String detail = "the voters did not confirm the cluster change " + change
                + " before the deadline; it may still be applied. Retrying is safe";
        if (change instanceof ClusterChange.CreateBucket create && state.mustAwaitMoves(create)) {
            detail = "bucket '" + create.name() + "' was not created before the deadline, because its registers need a"
                    + " majority of complete replicas in every partition, and the slots of lost members are still being"
                    + " rebuilt or removed. It may still be created. Retry when the moves have ended";
        }
        return new GeneralFailure(FailureType.TIMED_OUT, Outcome.UNKNOWN, 0, 1, detail);
    }
}
