package io.whorl.core.testing;

import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;

/** A callback that records the outcome of a request. A second completion fails the test. */
public final class RecordingCallback<T> implements Callback<T> {
    /** The result, or null if the request has not succeeded. */
    public T result;
    /** The failure, or null if the request has not failed. */
    public Failure failure;

    @Override
    public void onSuccess(T value) {
        requireNotDone();
        result = value;
    }

    @Override
    public void onFailure(Failure reason) {
        requireNotDone();
        failure = reason;
    }

    /** True to imitate a blocking request, for which a thread waits. */
    public boolean awaited;

    @Override
    public boolean isAwaited() {
        return awaited;
    }

    /** Returns true if the request has completed. */
    public boolean isDone() {
        return result != null || failure != null;
    }

    private void requireNotDone() {
        if (isDone()) {
            throw new AssertionError("a request completed twice: " + this);
        }
    }

    @Override
    public String toString() {
        return failure == null ? "result " + result : failure.toString();
    }

    /** Returns the failure, which must be of the given type. */
    public <F extends Failure> F failure(Class<F> type) {
        return type.cast(failure);
    }
}
