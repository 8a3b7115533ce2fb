package io.whorl.backup.mirror;

import io.whorl.api.NodeClosedException;
import io.whorl.api.OverloadedException;
import io.whorl.api.PartialFailureException;
import io.whorl.api.QuorumUnavailableException;
import io.whorl.api.ReplicasFailedException;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.WhorlException;
import java.util.Comparator;

/** Separates the failures that pass by themselves from those that need an operator. */
public final class MirrorFailures {
    private MirrorFailures() {}

    /** Returns true for the failures of an outage. A client reports a lost connection as a closed node. */
    public static boolean isTransient(Throwable failure) {
        if (failure instanceof MirrorSourceException ofSource) {
            return isTransient(ofSource.failure());
        } else if (failure instanceof PartialFailureException partial) {
            return partial.failures().values().stream().allMatch(MirrorFailures::isTransient);
        }
        return failure instanceof OverloadedException
                || failure instanceof QuorumUnavailableException
                || failure instanceof ReplicasFailedException
                || failure instanceof RequestTimedOutException
                || failure instanceof NodeClosedException;
    }

    /** Returns a failure as text for an operator. The text of a failed request names its cluster. */
    public static String describe(RuntimeException failure) {
        if (failure instanceof MirrorSourceException ofSource) {
            return "in the source, " + reason(ofSource.failure());
        } else if (failure instanceof WhorlException ofSpare) {
            return "in the spare, " + reason(ofSpare);
        }
        return isExpected(failure) ? failure.getMessage() : failure.toString();
    }

    /** Of several failed keys, the one that blocks the mirror is reported, if there is one. */
    private static String reason(WhorlException failure) {
        if (failure instanceof PartialFailureException partial) {
            return partial.failures().values().stream()
                    .min(Comparator.comparing(MirrorFailures::isTransient))
                    .orElse(partial)
                    .getMessage();
        }
        return failure.getMessage();
    }

    static boolean isExpected(RuntimeException failure) {
        return failure instanceof WhorlException
                || failure instanceof MirrorSourceException
                || failure instanceof MirrorRejectedException;
    }
}
