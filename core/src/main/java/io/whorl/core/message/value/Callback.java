package io.whorl.core.message.value;

import java.util.function.Consumer;

/**
 * Receives the result of a request. Exactly one of {@link #onSuccess} and {@link #onFailure} is called, once. The call is
 * made on the lane that processed the request, or on the calling thread if the request is rejected immediately.
 * Implementations must not block.
 *
 * @param <T> the type of a successful result
 */
public interface Callback<T> {

    /** Called when the request has succeeded. */
    void onSuccess(T result);

    /** Called when the request has failed. The failure states what is known about the request's effect. */
    void onFailure(Failure failure);

    /** Returns a callback that passes the result or the failure to one of two functions. */
    static <T> Callback<T> of(Consumer<T> onSuccess, Consumer<Failure> onFailure) {
        return new Callback<>() {
            @Override
            public void onSuccess(T result) {
                onSuccess.accept(result);
            }

            @Override
            public void onFailure(Failure failure) {
                onFailure.accept(failure);
            }
        };
    }

    /** Called before the request completes, whenever it has read further values that it keeps until then. */
    default void onValuesHeld(long bytes) {}

    /**
     * Returns true if a thread is blocked until the request completes. Such a request may stay queued until its
     * deadline, regardless of how many requests are queued.
     */
    default boolean isAwaited() {
        return false;
    }

    /**
     * If the caller is a client, returns the instant of this node's deadline clock by which its write must begin.
     * Otherwise returns 0.
     */
    default long beginBy() {
        return 0;
    }
}
