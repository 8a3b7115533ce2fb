package io.whorl.core.coordinate.write;

import io.whorl.api.Outcome;
import io.whorl.core.congestion.Backoff;
import io.whorl.core.coordinate.RequestCompletion;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.UpdateFences;
import io.whorl.core.coordinate.WaitingRequest;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import java.util.function.BooleanSupplier;

/**
 * Holds up a write until a concurrent put or delete has taken its second step, or a claim is granted. That may never happen,
 * so the write continues in any case after {@link UpdateFences#MAX_FENCE_NANOS}, or after half of its remaining time.
 */
final class WritePause implements WaitingRequest {
    private final ShardContext shard;
    private final BooleanSupplier mustWait;
    private final Outcome outcome;
    private final Runnable resume;
    private final RequestCompletion<?> completion;

    private long delayNanos;

    private WritePause(
            ShardContext shard, BooleanSupplier mustWait, Outcome outcome, Callback<?> callback, Runnable resume) {
        this.shard = shard;
        this.mustWait = mustWait;
        this.outcome = outcome;
        this.resume = resume;
        this.completion = new RequestCompletion<>(shard, callback);
    }

    /**
     * Runs {@code resume} once {@code mustWait} returns false, which may be within this call.
     *
     * @param callback fails with the given outcome if the node stops first
     */
    static void begin(
            ShardContext shard,
            RequestParameters params,
            BooleanSupplier mustWait,
            Outcome outcome,
            Callback<?> callback,
            Runnable resume) {
        if (!mustWait.getAsBoolean()) {
            resume.run();
            return;
        }
        WritePause pause = new WritePause(shard, mustWait, outcome, callback, resume);
        long maxNanos = Math.min(UpdateFences.MAX_FENCE_NANOS, params.remainingNanos(shard) / 2);
        pause.completion.register(pause, shard.now() + maxNanos, pause::end);
        pause.pollLater();
    }

    private void pollLater() {
        delayNanos = Backoff.POLL.nextDelay(delayNanos);
        shard.schedule(delayNanos, this::poll);
    }

    private void poll() {
        if (completion.isDeregistered()) {
            return;
        }
        if (mustWait.getAsBoolean()) {
            pollLater();
        } else {
            end();
        }
    }

    private void end() {
        completion.deregister();
        resume.run();
    }

    @Override
    public void abort(FailureType kind, String detail) {
        completion.deregister();
        completion.fail(Failure.of(kind, outcome, detail));
    }
}
