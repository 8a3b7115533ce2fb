package io.whorl.core.feature.order;

import io.whorl.api.Outcome;
import io.whorl.core.congestion.Backoff;
import io.whorl.core.coordinate.InFlightRequest;
import io.whorl.core.coordinate.RequestCompletion;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Mutation;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Holds up a write until a concurrent put or delete has taken its second step, or a claim is granted. That may never happen,
 * so the write continues in any case after {@link UpdateFences#MAX_FENCE_NANOS}, or after half of its remaining time. It also
 * holds up the writes that wait for {@link UpdateReservations}.
 */
public final class WritePause implements InFlightRequest {
    /** A write that has waited usually conflicts, and its caller retries only if three times as much time is left. */
    private static final int RESERVATION_TIME_DIVISOR = 5;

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
    public static void begin(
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
        pause.start(maxNanos);
    }

    /** Returns true if the key is reserved for another caller, and then runs {@code resume} later. */
    public static boolean beginIfReserved(
            UpdateOrder order, RequestParameters params, Mutation write, Callback<?> callback, Runnable resume) {
        ShardContext shard = order.shard();
        Optional<BooleanSupplier> mustWait = order.reservations().waitCondition(params, write);
        if (mustWait.isPresent()) {
            long maxNanos = Math.min(
                    UpdateReservations.MAX_LEASE_NANOS, params.remainingNanos(shard) / RESERVATION_TIME_DIVISOR);
            new WritePause(shard, mustWait.get(), Outcome.NOT_APPLIED, callback, resume).start(maxNanos);
        }
        return mustWait.isPresent();
    }

    private void start(long maxNanos) {
        completion.register(this, shard.now() + maxNanos, this::end);
        pollLater();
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
