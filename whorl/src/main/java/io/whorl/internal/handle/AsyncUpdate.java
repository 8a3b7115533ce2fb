package io.whorl.internal.handle;

import io.whorl.api.WhorlException;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Mutation;
import io.whorl.core.request.KeyRequest.ReadRequest;
import io.whorl.core.request.KeyRequest.WriteRequest;
import io.whorl.internal.request.FailureTranslator;
import io.whorl.internal.request.OpCompletion;
import io.whorl.internal.request.UpdateQueues.UpdateTurn;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An asynchronous update or touch: read, apply, write, and retry if the key has changed or the write was not applied.
 * Its steps run on the callback executor.
 */
final class AsyncUpdate<V> {
    private final OpCompletion<V> completion;
    private final BucketView<?, ?> view;
    private final byte[] key;
    private final ReadModifyWrite<V> update;
    private final UpdateRetryPolicy retryPolicy;
    private volatile UpdateTurn turn;
    private final AtomicBoolean released = new AtomicBoolean();
    private volatile boolean isDone;
    /** Accessed only by the calling thread. */
    private boolean isStarting = true;

    AsyncUpdate(BucketView<?, ?> view, byte[] key, ReadModifyWrite<V> update, OpCompletion<V> completion) {
        this.completion = completion;
        this.view = view;
        this.key = key;
        this.update = update;
        this.retryPolicy = update.retryPolicy();
    }

    void start() {
        view.requests().enter();
        Thread caller = Thread.currentThread();
        turn = view.requests().updates().enter(view.definition().number(), key, retryPolicy.deadline(), () -> {
            if (Thread.currentThread() == caller && isStarting) {
                begin();
            } else {
                view.requests().callbacks().run(this::begin);
            }
        });
        isStarting = false;
        if (isDone) {
            turn.end();
        }
    }

    private void begin() {
        step(() -> {
            // The field is still null if the turn was granted immediately.
            Optional<V> shared = Optional.ofNullable(turn).flatMap(update::sharedResult);
            if (shared.isPresent()) {
                succeed(shared.get());
            } else {
                update.begin();
                fetch();
            }
        });
    }

    private void complete() {
        UpdateTurn currentTurn = turn;
        succeed(currentTurn == null ? update.result() : update.shareResult(currentTurn));
    }

    private void succeed(V value) {
        release();
        completion.complete(value);
    }

    private void fail(Throwable thrown) {
        release();
        completion.fail(thrown);
    }

    /**
     * Lets the next queued update start. This update can end before {@code turn} is assigned, in which case
     * {@link #start} ends the turn.
     */
    private void release() {
        if (released.compareAndSet(false, true)) {
            view.requests().leave();
        }
        isDone = true;
        UpdateTurn currentTurn = turn;
        if (currentTurn != null) {
            currentTurn.end();
        }
    }

    private void fetch() {
        long nanos = retryPolicy.atMost(view.readNanos());
        view.requests().sendWithin(view.sender(new ReadRequest(key), view.reading(nanos)), new Callback<>() {
            @Override
            public void onSuccess(ReadResult result) {
                step(() -> {
                    update.onReadResult(result);
                    proceed();
                });
            }

            @Override
            public void onFailure(Failure failure) {
                RuntimeException exception = FailureTranslator.forCaller(failure);
                if (retryPolicy.isRetrying()) {
                    step(() -> retryOrFail(exception));
                } else {
                    fail(exception);
                }
            }
        });
    }

    private void proceed() {
        if (update.needsRead()) {
            fetch();
        } else {
            put();
        }
    }

    private void put() {
        Optional<Mutation> next = update.next();
        if (next.isEmpty()) {
            complete();
            return;
        }
        Mutation write = next.get();
        view.requests()
                .sendWithin(
                        view.sender(new WriteRequest(key, write), view.writing(retryPolicy.remainingNanos())),
                        new Callback<>() {
                            @Override
                            public void onSuccess(WriteResult result) {
                                step(() -> {
                                    if (update.onWriteResult(result)) {
                                        complete();
                                    } else {
                                        proceed();
                                    }
                                });
                            }

                            @Override
                            public void onFailure(Failure failure) {
                                update.onWriteFailure();
                                step(() -> retryOrFail(FailureTranslator.forCaller(failure)));
                            }
                        });
    }

    private void retryOrFail(RuntimeException failure) {
        if (failure instanceof WhorlException known && retryPolicy.mayRetry(known)) {
            view.requests().schedule(retryPolicy.nextBackoff(), () -> step(this::fetch), () -> fail(failure));
        } else {
            fail(failure);
        }
    }

    /** Runs a step. Any exception, including one from the application's function, fails the update. */
    private void step(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }
}
