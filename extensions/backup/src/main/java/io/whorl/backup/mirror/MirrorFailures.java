package io.whorl.backup.mirror;

import io.whorl.api.NodeClosedException;
import io.whorl.api.OverloadedException;
import io.whorl.api.PartialFailureException;
import io.whorl.api.QuorumUnavailableException;
import io.whorl.api.ReplicasFailedException;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.WhorlException;

/** Separates the failures that pass by themselves from those that need an operator. */
public final class MirrorFailures {
    private MirrorFailures() {}

    /** Returns true for the failures of an outage. A client reports a lost connection as a closed node. */
    public static boolean isTransient(Throwable failure) {
        if (failure instanceof PartialFailureException partial) {
            return partial.failures().values().stream().allMatch(MirrorFailures::isTransient);
        }
        return failure instanceof OverloadedException
                || failure instanceof QuorumUnavailableException
                || failure instanceof ReplicasFailedException
                || failure instanceof RequestTimedOutException
                || failure instanceof NodeClosedException;
    }

    /** Returns a failure as text for an operator. */
    public static String describe(RuntimeException failure) {
        return isExpected(failure) ? failure.getMessage() : failure.toString();
    }

    static boolean isExpected(RuntimeException failure) {
        return failure instanceof WhorlException || failure instanceof MirrorRejectedException;
    }
}
