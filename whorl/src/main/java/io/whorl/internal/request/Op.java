package io.whorl.internal.request;

import io.whorl.api.PartialFailureException;
import io.whorl.api.RequestKind;
import io.whorl.api.WhorlException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One call of a handle's method, which the caller either {@linkplain #await waits for} or {@linkplain #start gets a
 * future of}. The blocking and the asynchronous handle create the same operation and differ only in which of the two
 * they call.
 *
 * <p>This class decides how a call is counted and how its failure reaches the caller. Arguments are checked and encoded
 * inside {@code await} and {@code start}, so a call that fails before anything is sent is counted like any other.
 *
 * @param <R> the result of the call
 */
public final class Op<R> {
    private enum Accounting {
        /** The call counts as one request. */
        PER_CALL,
        /** Each of the call's requests counts itself; the call counts only a failure that belongs to no key. */
        PER_KEY,
        /** The call does not appear in the request metrics. */
        NONE
    }

    private final RequestRecorder recorder;
    private final RequestKind kind;
    private final Accounting accounting;
    private final Supplier<PreparedOp<R>> prepare;

    private Op(RequestRecorder recorder, RequestKind kind, Accounting accounting, Supplier<PreparedOp<R>> prepare) {
        this.recorder = recorder;
        this.kind = kind;
        this.accounting = accounting;
        this.prepare = prepare;
    }

    /**
     * Returns an operation that counts as one request of the given kind, however many requests it sends.
     *
     * @param prepare checks and encodes the arguments, on the calling thread
     */
    public static <R> Op<R> counted(RequestDispatcher requests, RequestKind kind, Supplier<PreparedOp<R>> prepare) {
        return new Op<>(requests.recorder(), kind, Accounting.PER_CALL, prepare);
    }

    /** Returns an operation on many keys, whose requests are counted one by one in {@link BulkSender}. */
    public static <R> Op<R> countedPerKey(
            RequestDispatcher requests, RequestKind kind, Supplier<PreparedOp<R>> prepare) {
        return new Op<>(requests.recorder(), kind, Accounting.PER_KEY, prepare);
    }

    /** Returns an operation that does not appear in the request metrics. */
    public static <R> Op<R> uncounted(Supplier<PreparedOp<R>> prepare) {
        return new Op<>(null, null, Accounting.NONE, prepare);
    }

    /**
     * Runs the operation and returns its result. Exceptions are created on the calling thread, so their stack traces
     * show the caller.
     */
    public R await() {
        long startedAt = startTime();
        R result;
        try {
            result = prepare.get().await();
        } catch (Throwable e) {
            recordFailure(e);
            throw e;
        }
        recordSuccess(startedAt);
        return result;
    }

    /**
     * Starts the operation. A {@link WhorlException} always fails the future, even if nothing was sent. A programming
     * error that is detected at once, such as a null key, is thrown.
     */
    public CompletableFuture<R> start() {
        FutureCompletion completion = new FutureCompletion();
        try {
            prepare.get().start(completion);
        } catch (WhorlException e) {
            completion.fail(e);
        } catch (Throwable e) {
            recordFailure(e);
            throw e;
        }
        return completion.future;
    }

    /** Reads the clock only for a call whose latency is recorded. */
    private long startTime() {
        return accounting == Accounting.PER_CALL ? recorder.nanoTime() : 0;
    }

    private void recordSuccess(long startedAt) {
        if (accounting == Accounting.PER_CALL) {
            recorder.succeeded(kind, startedAt);
        }
    }

    private void recordFailure(Throwable thrown) {
        boolean counts = switch (accounting) {
            case PER_CALL -> true;
            case PER_KEY -> !(thrown instanceof PartialFailureException);
            case NONE -> false;
        };
        if (counts) {
            recorder.failed(kind, thrown);
        }
    }

    /**
     * Counts the outcome before it completes the future, so that code that depends on the future sees the call in the
     * metrics.
     */
    private final class FutureCompletion implements OpCompletion<R> {
        private final CompletableFuture<R> future = new CompletableFuture<>();
        private final long startedAt = startTime();

        @Override
        public void complete(R result) {
            recordSuccess(startedAt);
            future.complete(result);
        }

        @Override
        public void fail(Throwable thrown) {
            recordFailure(thrown);
            if (recorder != null && thrown instanceof AssertionError error) {
                recorder.onAssertionFailed(error);
            }
            future.completeExceptionally(thrown);
        }
    }
}
