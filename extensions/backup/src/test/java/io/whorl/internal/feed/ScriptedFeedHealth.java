package io.whorl.internal.feed;

import io.whorl.api.Outcome;
import io.whorl.core.message.value.Failure;

/** Lets the tests of the mirror change a {@link FeedHealth} without running a stream. */
public final class ScriptedFeedHealth {
    private final FeedHealth health = new FeedHealth();

    public FeedHealth health() {
        return health;
    }

    public void beginOutage() {
        health.onFailure(
                0, Failure.of(Failure.FailureType.NODE_CLOSED, Outcome.NOT_APPLIED, "the replica node has stopped"));
    }

    public void endOutage() {
        health.onSurveyed(0);
    }

    public void loseWrites() {
        health.onForeignToken();
    }
}
