package io.whorl.core.repair;

import io.whorl.api.NodeEvent;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaContext;
import java.util.OptionalLong;

/**
 * Tracks whether a replica has caught up with one peer. It has once the peer has completely answered a request sent
 * after the last reset, or has found nothing to send, within the current incarnations of both nodes. Unsolicited
 * summaries do not count, because they may have been sent before the reset.
 */
public final class CatchUpTracker {
    /** A replica that lacks more dots than this is far behind, and publishes an event when it has caught up. */
    private static final long FAR_BEHIND_DOTS = 1_000;

    private boolean caughtUp;
    private boolean verifying;
    private boolean pullEvenIfEqual;
    private boolean behind;
    private long caughtUpAt;

    /** Discards the effect of all earlier responses. */
    void reset() {
        caughtUp = false;
    }

    boolean isCaughtUp() {
        return caughtUp;
    }

    /** Keeps pulling until the replica has caught up, even if nothing seems to be missing. */
    void verify(boolean evenIfEqual) {
        verifying = !caughtUp;
        pullEvenIfEqual = verifying && evenIfEqual;
    }

    /** Forces another pull, even if the replica has caught up before. */
    void refresh() {
        verifying = true;
    }

    /**
     * Returns when the replica last caught up, by the lane's clock, or empty if it has not since the last reset.
     */
    public OptionalLong caughtUpAt() {
        return caughtUp ? OptionalLong.of(caughtUpAt) : OptionalLong.empty();
    }

    /** Returns true if a pull is required even from a peer with an equal seen-set. */
    boolean mustPullEvenIfEqual() {
        return pullEvenIfEqual;
    }

    boolean isVerifying() {
        return verifying;
    }

    /** Records how many of the peer's dots the replica lacks. */
    void recordMissing(long dots) {
        behind |= dots > FAR_BEHIND_DOTS;
    }

    /** Records that the replica lacks dots which the peer has already pruned. */
    void markFarBehind() {
        behind = true;
    }

    /**
     * Called when the peer has nothing more to send.
     *
     * @param asOf the time for which that holds, by the lane's clock
     */
    void markCaughtUp(Replica replica, ReplicaContext shard, long asOf) {
        caughtUp = true;
        caughtUpAt = asOf;
        verifying = false;
        pullEvenIfEqual = false;
        if (behind) {
            behind = false;
            shard.publish(new NodeEvent.ReplicaCaughtUp(
                    replica.bucket().name(), replica.id().partition()));
        }
    }
}
