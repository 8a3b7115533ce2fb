package io.whorl.core.coordinate;

import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.spi.Lane;
import java.util.function.Consumer;

/**
 * Manages the two ends of a request. The caller is notified exactly once, by the deadline at the latest. The request is
 * deregistered from its shard separately, which may be later if it has background work that the caller does not wait
 * for.
 *
 * @param <T> the type of the result
 */
public final class RequestCompletion<T> {
    static final int NOT_TRACKED = -1;

    /** Is notified if a request is still registered when its deadline passes. */
    public interface DeadlineListener {
        void onDeadline();
    }

    private final ShardContext shard;
    private final Callback<T> callback;
    private long number;
    private long deadline;
    private DeadlineListener listener;
    private Lane.Trace trace;
    private int index = NOT_TRACKED;
    private long sequence;
    private boolean callerNotified;
    private boolean deregistered;

    public RequestCompletion(ShardContext shard, Callback<T> callback) {
        this.shard = shard;
        this.callback = callback;
    }

    /** Sets the deadline, adds the request to the shard's request table, and returns its number. */
    public long register(InFlightRequest request, long deadlineNanos, DeadlineListener listener) {
        setDeadline(deadlineNanos, listener);
        number = shard.requests().add(request);
        return number;
    }

    /**
     * Registers the request under a new number, and returns it. Responses that carry the previous number are dropped.
     */
    public long reregister(InFlightRequest request) {
        shard.requests().remove(number);
        number = shard.requests().add(request);
        return number;
    }

    /** Sets the deadline without registering the request. A forward calls this before {@link #registerForward}. */
    public void setDeadline(long deadlineNanos, DeadlineListener listener) {
        this.deadline = deadlineNanos;
        this.listener = listener;
        this.trace = shard.lane().trace();
        shard.requests().deadlines().add(this);
    }

    /** Returns the deadline, in the lane's monotonic time. */
    long deadline() {
        return deadline;
    }

    /** Called when the deadline has passed. */
    void expire() {
        trace.run(listener::onDeadline);
    }

    /**
     * Returns the index of this completion in {@link DeadlineTracker}, or {@link #NOT_TRACKED} if it is not tracked
     * there.
     */
    int index() {
        return index;
    }

    /** Returns how many completions were added to {@link DeadlineTracker} before this one. */
    long sequence() {
        return sequence;
    }

    /** Records the position of this completion in {@link DeadlineTracker}. */
    void setPosition(int newIndex, long newSequence) {
        index = newIndex;
        sequence = newSequence;
    }

    /**
     * Registers the request under a new forward number, and returns it. Responses that carry the previous number are
     * dropped.
     */
    public long registerForward(InFlightRequest request) {
        shard.requests().remove(number);
        number = shard.requests().addForward(request);
        return number;
    }

    /** Returns true if the caller has been notified of the outcome. */
    public boolean isCallerNotified() {
        return callerNotified;
    }

    /** Returns true after {@link #deregister}. */
    public boolean isDeregistered() {
        return deregistered;
    }

    /** Passes the result to the caller, unless the caller has already been notified. */
    public void succeed(T result) {
        if (!callerNotified) {
            callerNotified = true;
            callback.onSuccess(result);
        }
    }

    /** Passes the failure to the caller, unless the caller has already been notified. */
    public void fail(Failure failure) {
        if (!callerNotified) {
            callerNotified = true;
            callback.onFailure(failure);
        }
    }

    /**
     * Hands the callback to another request, which will notify the caller. For this request the caller counts as
     * notified.
     */
    public void handOver(Consumer<Callback<T>> next) {
        callerNotified = true;
        trace.run(() -> next.accept(callback));
    }

    /**
     * Removes the request from its shard, so that it receives no further response and its deadline does not fire.
     * Idempotent.
     */
    public void deregister() {
        if (!deregistered) {
            deregistered = true;
            if (index != NOT_TRACKED) {
                shard.requests().deadlines().remove(this);
            }
            shard.requests().remove(number);
        }
    }
}
