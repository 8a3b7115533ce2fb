package io.whorl.core.admission;

import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;

/**
 * A caller's request as the {@link Inbox} sees it: a size, a timeout and a callback. Once admitted, the request is
 * itself the lane task that starts it. Completing this callback releases
 * the request's capacity on the lane, and then notifies the caller.
 *
 * @param <R> the result of a successful request
 */
public abstract class InboxRequest<R> extends DeadlineWatcher.ExpiringTask implements Callback<R> {
    /** The size of the request's keys and values, in bytes. */
    final long size;

    final Callback<R> caller;
    private Inbox<?> inbox;
    private long admittedAt;

    protected InboxRequest(long size, Callback<R> caller) {
        this.size = size;
        this.caller = caller;
    }

    /** Returns the request's timeout, which starts when it arrives at the inbox. */
    protected abstract long timeoutNanos();

    /** Gives a request that has started on its lane an earlier deadline. */
    protected final void advanceDeadline(long nanos) {
        setDeadline(nanos);
    }

    /** Records that the lane has capacity for the request. Its latency is measured from this instant. */
    final void admitted(Inbox<?> admittedBy, long now) {
        inbox = admittedBy;
        admittedAt = now;
    }

    @Override
    public final void run() {
        inbox.onDequeued(this);
    }

    @Override
    final void expire() {
        onFailure(inbox.expiredFailure());
    }

    final long admittedAt() {
        return admittedAt;
    }

    @Override
    public final void onSuccess(R result) {
        inbox.admission.release(size);
        inbox.recordSuccess(admittedAt);
        caller.onSuccess(result);
    }

    @Override
    public final void onFailure(Failure failure) {
        inbox.admission.release(size);
        caller.onFailure(failure);
    }
}
