package io.whorl.internal.handle;

import io.whorl.api.Outcome;
import io.whorl.api.RequestInterruptedException;
import io.whorl.api.WhorlException;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Mutation;
import io.whorl.core.request.KeyRequest.ReadRequest;
import io.whorl.core.request.KeyRequest.WriteRequest;
import io.whorl.internal.request.OpCompletion;
import io.whorl.internal.request.PreparedOp;
import io.whorl.internal.request.UpdateQueues;
import io.whorl.internal.request.UpdateQueues.UpdateTurn;
import java.util.Optional;

/**
 * Runs an update or a touch: waits for the key's turn in {@code UpdateQueues}, then reads and writes until the
 * {@link ReadModifyWrite} is complete. The blocking loop is in this class; {@link AsyncUpdate} takes the same steps in
 * callbacks.
 */
final class ReadModifyWriteOp<R> implements PreparedOp<R> {
    private final BucketView<?, ?> view;
    private final byte[] key;
    private final ReadModifyWrite<R> update;

    ReadModifyWriteOp(BucketView<?, ?> view, byte[] key, ReadModifyWrite<R> update) {
        this.view = view;
        this.key = key;
        this.update = update;
    }

    @Override
    public void start(OpCompletion<R> completion) {
        new AsyncUpdate<>(view, key, update, completion).start();
    }

    @Override
    public R await() {
        view.requests().requireMayBlock();
        view.requests().enter();
        try {
            return awaitTurnAndRun();
        } finally {
            view.requests().leave();
        }
    }

    private R awaitTurnAndRun() {
        Thread caller = Thread.currentThread();
        UpdateTurn turn = view.requests()
                .updates()
                .enter(
                        view.definition().number(),
                        key,
                        update.isExclusive(),
                        update.retryPolicy().deadline(),
                        () -> UpdateQueues.wake(caller));
        try {
            turn.await();
            Optional<R> shared = update.sharedResult(turn);
            if (shared.isPresent()) {
                return shared.get();
            }
            update.begin();
            readAndWrite(turn);
            return update.shareResult(turn);
        } finally {
            turn.end();
        }
    }

    private void readAndWrite(UpdateTurn turn) {
        UpdateRetryPolicy retryPolicy = update.retryPolicy();
        while (true) {
            try {
                while (update.needsRead()) {
                    long nanos = retryPolicy.atMost(view.readNanos());
                    update.onReadResult(view.requests()
                            .awaitWithin(update.name(), nanos, view.sender(new ReadRequest(key), view.reading(nanos))));
                }
            } catch (RequestInterruptedException e) {
                throw update.interrupted();
            } catch (WhorlException e) {
                if (!retryPolicy.isRetrying() || !retryPolicy.mayRetry(e)) {
                    throw e;
                }
                retryPolicy.sleep();
                continue;
            }
            Optional<Mutation> write = update.next(turn);
            if (write.isEmpty()) {
                return;
            }
            WriteResult result;
            try {
                long nanos = retryPolicy.remainingNanos();
                result = view.requests()
                        .awaitWithin(
                                update.name(),
                                nanos,
                                view.sender(new WriteRequest(key, write.get()), view.writing(nanos)));
            } catch (RequestInterruptedException e) {
                throw e.outcome() == Outcome.NOT_APPLIED ? update.interrupted() : e;
            } catch (WhorlException e) {
                if (!retryPolicy.mayRetry(e)) {
                    throw e;
                }
                update.onWriteFailure();
                retryPolicy.sleep();
                continue;
            }
            if (update.onWriteResult(result)) {
                return;
            }
        }
    }
}
