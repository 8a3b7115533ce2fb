package io.whorl.internal.client;

import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that a client's asynchronous requests take until they complete. The limits of {@link CallAdmission}
 * cannot do that: they apply to each member, and to no request while the client is disconnected. Thread-safe.
 */
final class AsyncHeapLimit {
    private static final int HEAP_DIVISOR = 4;

    /** The approximate heap of a request in flight, without its key and value. */
    private static final int REQUEST_BYTES = 1_024;

    /** A request in flight holds its key and value twice: as they were given, and in the encoded call. */
    private static final int COPIES = 2;

    private static final long RETRY_NANOS = 100_000_000L;

    private final long maxBytes;
    private final Failure failure;
    private final AtomicLong reserved = new AtomicLong();

    AsyncHeapLimit(long maxHeapBytes) {
        this.maxBytes = maxHeapBytes / HEAP_DIVISOR;
        this.failure = RequestFailures.overloaded(
                RETRY_NANOS,
                "the unfinished asynchronous requests of this client are limited to a quarter of the heap, " + maxBytes
                        + " bytes");
    }

    /**
     * Reserves the heap for a request, and returns a callback that releases it before it notifies the caller. Returns null
     * if the limit is reached. A request of any size is accepted if it is the only one.
     *
     * @param size the size of the request's key and value in bytes
     */
    <R> Callback<R> tryReserve(long size, Callback<R> caller) {
        long bytes = REQUEST_BYTES + COPIES * size;
        long total = reserved.addAndGet(bytes);
        if (total > maxBytes && total > bytes) {
            reserved.addAndGet(-bytes);
            return null;
        }
        return new Callback<>() {
            @Override
            public void onSuccess(R result) {
                reserved.addAndGet(-bytes);
                caller.onSuccess(result);
            }

            @Override
            public void onFailure(Failure cause) {
                reserved.addAndGet(-bytes);
                caller.onFailure(cause);
            }
        };
    }

    /** Returns the failure of a request for which {@link #tryReserve} has returned null. */
    Failure failure() {
        return failure;
    }
}
