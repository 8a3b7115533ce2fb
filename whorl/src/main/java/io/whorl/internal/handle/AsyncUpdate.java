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
import io.whorl.internal.request.RequestSender;
import io.whorl.internal.request.UpdateQueues.UpdateTurn;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    AsyncUpdate(BucketView<?, ?> view, byte[] key, ReadModifyWrite<V> update, OpCompletion<V> completion) {
        this.completion = completion;
        this.view = view;
        this.key = key;
        this.update = update;
        this.retryPolicy = update.retryPolicy();
    }

    void start() {
        view.requests().enter();
        CompletableFuture<Void> granted = new CompletableFuture<>();
        turn = view.requests()
                .updates()
                .enter(
                        view.definition().number(),
                        key,
                        update.isExclusive(),
                        retryPolicy.deadline(),
                        () -> granted.complete(null));
        if (granted.isDone()) {
            begin();
        } else {
            granted.thenRun(() -> view.requests().callbacks().run(this::begin));
        }
    }

    private void begin() {
        step(() -> {
            Optional<V> shared = update.sharedResult(turn);
            if (shared.isPresent()) {
                succeed(shared.get());
            } else {
                update.begin();
                fetch();
            }
        });
    }

    private void complete() {
        succeed(update.shareResult(turn));
    }

    private void succeed(V value) {
        release();
        completion.complete(value);
    }

    private void fail(Throwable thrown) {
        release();
        completion.fail(thrown);
    }

    /** Lets the next queued update start. */
    private void release() {
        if (released.compareAndSet(false, true)) {
            view.requests().leave();
        }
        turn.end();
    }

    /** Sends a request, and invokes the callback on the callback executor. */
    private <T> void send(RequestSender<T> sender, Callback<T> callback) {
        Callback<T> onExecutor = view.requests().callbacks().on(callback);
        turn.requestSent();
        // The turn is notified directly, because the callback executor may be blocked by an update that waits for it.
        view.requests().sendDirect(sender, new Callback<>() {
            @Override
            public void onSuccess(T result) {
                turn.requestEnded();
                onExecutor.onSuccess(result);
            }

            @Override
            public void onFailure(Failure failure) {
                turn.requestEnded();
                onExecutor.onFailure(failure);
            }
        });
    }

    private void fetch() {
        long nanos = retryPolicy.atMost(view.readNanos());
        send(view.sender(new ReadRequest(key), view.reading(nanos)), new Callback<>() {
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
        Optional<Mutation> next = update.next(turn);
        if (next.isEmpty()) {
            complete();
            return;
        }
        Mutation write = next.get();
        send(view.sender(new WriteRequest(key, write), view.writing(retryPolicy.remainingNanos())), new Callback<>() {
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
