package io.whorl.internal.register;

import io.whorl.api.DurationText;
import io.whorl.api.Held;
import io.whorl.api.Outcome;
import io.whorl.api.ReplicasFailedException;
import io.whorl.api.RequestTimedOutException;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.register.RegisterResult;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.FailureTranslator;
import io.whorl.internal.request.OpCompletion;
import io.whorl.internal.request.PreparedOp;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.UpdateQueues.UpdateTurn;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One update of a register, blocking or asynchronous: read, apply the function, compare-and-set, and retry with the
 * value that won.
 *
 * <p>Updates of one register on a node or client take turns in {@code UpdateQueues}, so only different processes
 * conflict.
 *
 * <p>With a token, all writes of all attempts have the token's id, and each is conditional on a version up to which the
 * operation is known not to have been applied. So at most one of them succeeds. If the register has changed since the
 * token was made, the update first asks the writer whether one of those changes was its own.
 *
 * @param <R> the result of the update
 */
final class RegisterUpdate<K, V, R> implements PreparedOp<R> {
    private final RegisterOps<K, V> ops;
    private final RequestDispatcher requests;
    private final Platform platform;
    private final K key;
    private final RegisterOperation read;
    private final RegisterEdit<V> edit;
    private final Function<Optional<Held<V>>, R> toResult;
    private final BiFunction<RuntimeException, RegisterOperation, RuntimeException> toFailure;
    private final long deadline;
    private volatile UpdateTurn turn;

    /** The state of the register in the last response. */
    private Optional<Held<V>> current = Optional.empty();

    /** The request that asks for an earlier attempt; null unless one was needed. */
    private RegisterOperation inquiry;

    private boolean appliedEarlier;

    /** True if the update has queued behind another one, or has lost a write to one. */
    private boolean contended;

    /** How long the last call of the function took. */
    private long functionNanos;

    /** Decides what an attempt writes. */
    interface RegisterEdit<V> {
        /** Returns a change that is conditional on the given state, or empty to leave the register as it is. */
        Optional<RegisterOperation> change(Optional<Held<V>> current);
    }

    /**
     * @param toResult receives the state of the register after the update
     * @param toFailure receives the exception of a request, with that request
     */
    RegisterUpdate(
            RegisterOps<K, V> ops,
            K key,
            RegisterEdit<V> edit,
            Function<Optional<Held<V>>, R> toResult,
            BiFunction<RuntimeException, RegisterOperation, RuntimeException> toFailure) {
        this.key = key;
        this.toFailure = toFailure;
        this.ops = ops;
        this.requests = ops.requests();
        this.platform = requests.platform();
        this.edit = edit;
        this.toResult = toResult;
        this.read = ops.readRequest(key);
        this.deadline = platform.nanoTime() + ops.timeoutNanos();
    }

    /** Returns the request that follows a response, or empty if the update is complete. */
    private Optional<RegisterOperation> next(RegisterOperation request, RegisterResult result) {
        current = ops.toHeld(request, result);
        if (appliedEarlier) {
            if (current.isEmpty()) {
                throw removedSinceApplied();
            }
            return Optional.empty();
        }
        if (result.applied()) {
            appliedEarlier = request == inquiry;
            return appliedEarlier ? Optional.of(read) : Optional.empty();
        }
        if (request == read) {
            inquiry = ops.earlierAttemptRequest(key, result.version()).orElse(null);
            if (inquiry != null) {
                return Optional.of(inquiry);
            }
        }
        contended |= request != read && request != inquiry;
        return turn.callFunction(this::callFunction);
    }

    private Optional<RegisterOperation> callFunction() {
        long startedAt = platform.nanoTime();
        Optional<RegisterOperation> change = edit.change(current);
        functionNanos = platform.nanoTime() - startedAt;
        return change;
    }

    private static ReplicasFailedException removedSinceApplied() {
        return new ReplicasFailedException(
                Outcome.UNKNOWN,
                0,
                1,
                "update: an earlier attempt with this token was applied, but the register has been removed since, so"
                        + " there is no value to return. Do not repeat the update");
    }

    @Override
    public R await() {
        requests.requireMayBlock();
        requests.enter();
        Thread caller = Thread.currentThread();
        turn = enqueue(() -> {
            if (Thread.currentThread() != caller) {
                platform.unpark(caller);
            }
        });
        try {
            turn.await();
            Optional<RegisterOperation> request = Optional.of(read);
            while (request.isPresent()) {
                request = next(request.get(), await(request.get()));
            }
            return toResult.apply(current);
        } finally {
            turn.end();
            requests.leave();
        }
    }

    private RegisterResult await(RegisterOperation request) {
        RegisterOps<K, V> remaining = remaining();
        try {
            return requests.awaitWithin("update", remaining.timeoutNanos(), remaining.sender(request));
        } catch (RequestTimedOutException e) {
            throw toFailure.apply(e, request);
        }
    }

    /** Starts the update, whose steps run on the callback executor. */
    @Override
    public void start(OpCompletion<R> completion) {
        requests.enter();
        CompletableFuture<R> outcome = new CompletableFuture<>();
        CompletableFuture<Void> turnGranted = new CompletableFuture<>();
        turn = enqueue(() -> turnGranted.complete(null));
        outcome.whenComplete((result, thrown) -> {
            turn.end();
            requests.leave();
            if (thrown == null) {
                completion.complete(result);
            } else {
                completion.fail(thrown);
            }
        });
        turnGranted.thenRun(() -> requests.callbacks().run(() -> step(outcome, () -> send(read, outcome))));
    }

    private void proceed(RegisterOperation request, RegisterResult result, CompletableFuture<R> outcome) {
        next(request, result)
                .ifPresentOrElse(
                        following -> send(following, outcome), () -> outcome.complete(toResult.apply(current)));
    }

    private void send(RegisterOperation request, CompletableFuture<R> outcome) {
        RegisterOps<K, V> remaining = remaining();
        turn.requestSent();
        // The turn is notified directly, because the callback executor may be blocked by an update that waits for it.
        requests.sendDirect(remaining.sender(request), new Callback<>() {
            @Override
            public void onSuccess(RegisterResult result) {
                turn.requestEnded();
                requests.callbacks().run(() -> step(outcome, () -> proceed(request, result, outcome)));
            }

            @Override
            public void onFailure(Failure failure) {
                turn.requestEnded();
                requests.callbacks()
                        .run(() -> outcome.completeExceptionally(
                                toFailure.apply(FailureTranslator.forCaller(failure), request)));
            }
        });
    }

    /** Runs a step. Any exception, including one from the application's function, fails the update. */
    private static void step(CompletableFuture<?> outcome, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            outcome.completeExceptionally(e);
        }
    }

    private UpdateTurn enqueue(Runnable onTurn) {
        UpdateTurn entered = requests.updates().enter(ops.bucket().number(), read.key(), deadline, onTurn);
        contended = !entered.isGranted();
        return entered;
    }

    /** Returns the operations with the remaining time as their timeout. */
    private RegisterOps<K, V> remaining() {
        long remainingNanos = deadline - platform.nanoTime();
        if (remainingNanos <= 0) {
            throw new ReplicasFailedException(
                    Outcome.NOT_APPLIED, 0, 1, "update: nothing was put, because " + whyLate());
        }
        return ops.withTimeout(remainingNanos);
    }

    private String whyLate() {
        if (contended && functionNanos < ops.timeoutNanos()) {
            return "other updates of the register came first until the deadline. Reduce the number of callers that"
                    + " update one register, make the function faster, or raise the timeout";
        }
        return "the timeout of " + DurationText.of(Duration.ofNanos(ops.timeoutNanos()))
                + " ran out before the write could be sent. The function took "
                + Duration.ofNanos(functionNanos).toMillis() + " ms. Make it faster, or raise the timeout";
    }
}
