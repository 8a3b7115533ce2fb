package io.whorl.internal.register;

import io.whorl.api.Change;
import io.whorl.api.Held;
import io.whorl.api.Outcome;
import io.whorl.api.ReplicasFailedException;
import io.whorl.api.RequestTimedOutException;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.register.RegisterResult;
import io.whorl.internal.request.FailureTranslator;
import io.whorl.internal.request.OpCompletion;
import io.whorl.internal.request.PreparedOp;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.UpdateQueues;
import io.whorl.internal.request.UpdateQueues.UpdateTurn;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One update of a register, blocking or asynchronous: read, apply the function, compare-and-set, and retry with the
 * value that won.
 *
 * <p>Updates of one register on a node or client take turns in {@code UpdateQueues}, so only different processes
 * conflict.
 *
 * @param <R> the result of the update
 */
final class RegisterUpdate<K, V, R> implements PreparedOp<R> {
    private final RegisterOps<K, V> ops;
    private final RequestDispatcher requests;
    private final RegisterOperation read;
    private final RegisterEdit<V> edit;
    private final Function<Optional<Held<V>>, R> toResult;
    private final long deadline;
    private volatile UpdateTurn turn;

    /** Decides what an attempt writes. */
    interface RegisterEdit<V> {
        /** Returns a change that is conditional on the given state, or empty to leave the register as it is. */
        Optional<RegisterOperation> change(Optional<Held<V>> current);
    }

    /** @param toResult receives the state of the register after the update */
    RegisterUpdate(RegisterOps<K, V> ops, K key, RegisterEdit<V> edit, Function<Optional<Held<V>>, R> toResult) {
        this.ops = ops;
        this.requests = ops.requests();
        this.edit = edit;
        this.toResult = toResult;
        this.read = ops.readRequest(key);
        this.deadline = System.nanoTime() + ops.timeoutNanos();
    }

    @Override
    public R await() {
        requests.requireMayBlock();
        requests.enter();
        Thread caller = Thread.currentThread();
        turn = enqueue(() -> UpdateQueues.wake(caller));
        try {
            turn.await();
            Optional<Held<V>> current = ops.toHeld(read, await(read));
            while (true) {
                Optional<RegisterOperation> write = edit.change(current);
                if (write.isEmpty()) {
                    return toResult.apply(current);
                }
                Change<V> change = ops.toChange(write.get(), await(write.get()));
                if (change.applied()) {
                    return toResult.apply(change.current());
                }
                current = change.current();
            }
        } finally {
            turn.end();
            requests.leave();
        }
    }

    private RegisterResult await(RegisterOperation request) {
        RegisterOps<K, V> remaining = remaining();
        turn.requestSent();
        try {
            return requests.awaitWithin("update", remaining.timeoutNanos(), remaining.sender(request));
        } catch (RequestTimedOutException e) {
            throw ops.withRetryToken(e, request);
        } finally {
            turn.requestEnded();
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
        turnGranted.thenRun(() -> requests.callbacks().run(() -> step(outcome, () -> read(outcome))));
    }

    private void read(CompletableFuture<R> outcome) {
        send(read, outcome, result -> attempt(ops.toHeld(read, result), outcome));
    }

    private void attempt(Optional<Held<V>> current, CompletableFuture<R> outcome) {
        Optional<RegisterOperation> write = edit.change(current);
        if (write.isEmpty()) {
            outcome.complete(toResult.apply(current));
            return;
        }
        send(write.get(), outcome, result -> {
            Change<V> change = ops.toChange(write.get(), result);
            if (change.applied()) {
                outcome.complete(toResult.apply(change.current()));
            } else {
                attempt(change.current(), outcome);
            }
        });
    }

    private void send(RegisterOperation request, CompletableFuture<?> outcome, Consumer<RegisterResult> next) {
        RegisterOps<K, V> remaining = remaining();
        turn.requestSent();
        // The turn is notified directly, because the callback executor may be blocked by an update that waits for it.
        requests.sendDirect(remaining.sender(request), new Callback<>() {
            @Override
            public void onSuccess(RegisterResult result) {
                turn.requestEnded();
                requests.callbacks().run(() -> step(outcome, () -> next.accept(result)));
            }

            @Override
            public void onFailure(Failure failure) {
                turn.requestEnded();
                requests.callbacks()
                        .run(() -> outcome.completeExceptionally(
                                ops.withRetryToken(FailureTranslator.forCaller(failure), request)));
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
        return requests.updates().enter(ops.bucket().number(), read.key(), deadline, onTurn);
    }

    /** Returns the operations with the remaining time as their timeout. */
    private RegisterOps<K, V> remaining() {
        long remainingNanos = deadline - System.nanoTime();
        if (remainingNanos <= 0) {
            throw new ReplicasFailedException(
                    Outcome.NOT_APPLIED,
                    0,
                    1,
                    "update: nothing was put, because other updates of the register came first until the deadline."
                            + " Reduce the number of callers that update one register,"
                            + " make the function faster, or raise the timeout");
        }
        return ops.withTimeout(remainingNanos);
    }
}
