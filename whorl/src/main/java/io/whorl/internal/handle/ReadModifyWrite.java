package io.whorl.internal.handle;

import io.whorl.api.Outcome;
import io.whorl.api.ReplicasFailedException;
import io.whorl.api.RequestInterruptedException;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.Mutation;
import io.whorl.core.version.Record;
import io.whorl.internal.request.UpdateQueues.UpdateTurn;
import java.util.Optional;

/**
 * The state of a call that reads a key and then writes something that depends on the result: a {@link FunctionUpdate},
 * an {@link AbsentKeyUpdate} or an {@link ExpiryUpdate}. If the key has changed in between, the write is not applied, and the call retries with
 * the values that the coordinator returned. The blocking and the asynchronous handle send the requests. Not
 * thread-safe.
 *
 * @param <R> the result of the call
 */
abstract class ReadModifyWrite<R> {
    private final BucketView<?, ?> view;
    private final String name;
    private final UpdateRetryPolicy retryPolicy;
    private ReadResult lastRead;
    private long conflicts;

    /** @param name the name of the call, for messages */
    ReadModifyWrite(BucketView<?, ?> view, String name) {
        this.view = view;
        this.name = name;
        this.retryPolicy = new UpdateRetryPolicy(view.requests().platform(), view.writeNanos());
    }

    /** Returns the write that follows from what was read, or empty if the call is complete without one. */
    abstract Optional<Mutation> writeAfter(ReadResult result);

    /** Returns true if the call is complete now that its last write is acknowledged. */
    abstract boolean isCompletedBy(WriteResult result);

    /** Returns the result of the completed call. */
    abstract R result();

    /** Returns false if the key should be read once more instead of using this result. */
    boolean accepts(ReadResult result) {
        return true;
    }

    /** Returns true if the call promises that its function runs alone; see {@code UpdateQueues}. */
    boolean isExclusive() {
        return false;
    }

    /** Returns true if a write of this call has been applied, although the call is not complete. */
    boolean isPartlyApplied() {
        return false;
    }

    /** Returns a value that is equal for calls that can share one result. */
    Object request() {
        return this;
    }

    /**
     * Returns the result of an equal call that has made this one unnecessary. Call this method first when the turn is
     * granted.
     */
    @SuppressWarnings("unchecked") // equal requests have the same type of result
    final Optional<R> sharedResult(UpdateTurn turn) {
        return (Optional<R>) turn.sharedResult(request());
    }

    /** Returns the result of the completed call, and offers it to equal calls that are queued. */
    final R shareResult(UpdateTurn turn) {
        turn.share(request(), result());
        return result();
    }

    final String name() {
        return name;
    }

    final UpdateRetryPolicy retryPolicy() {
        return retryPolicy;
    }

    /**
     * Starts the call once its turn is granted.
     *
     * @throws ReplicasFailedException if the turn was granted too late
     */
    final void begin() {
        if (!retryPolicy.hasTimeForWrite()) {
            throw nothingWritten("other updates of the key on this node were queued ahead of it");
        }
    }

    /** Returns true if the key has to be read before the next write. */
    final boolean needsRead() {
        return lastRead == null;
    }

    /** Handles the result of a read. */
    final void onReadResult(ReadResult result) {
        lastRead = accepts(result) ? result : null;
    }

    /**
     * Returns the next write, or empty if the call is complete.
     *
     * @throws ReplicasFailedException if the key had changed, and there is no time for another attempt
     */
    final Optional<Mutation> next(UpdateTurn turn) {
        long calledAt = view.requests().platform().nanoTime();
        Optional<Mutation> write = turn.callFunction(() -> writeAfter(lastRead));
        retryPolicy.onFunctionReturned(calledAt);
        if (write.isPresent()) {
            requireTimeForRetry();
            retryPolicy.onWriteSent();
        }
        return write;
    }

    /** Records that the write has failed without being applied. */
    final void onWriteFailure() {
        lastRead = null;
    }

    /**
     * Handles the result of the write.
     *
     * @return true if the call is complete
     * @throws ReplicasFailedException if the key had changed, and there is no time for another attempt
     */
    final boolean onWriteResult(WriteResult result) {
        if (result.conflict().isPresent()) {
            onConflict(result.conflict().get());
            return false;
        }
        lastRead = null;
        return isCompletedBy(result);
    }

    private void onConflict(Record current) {
        conflicts++;
        retryPolicy.onConflict();
        requireTimeForRetry();
        Optional<ReadResult> joined = lastRead.merge(
                current, view.definition().options(), view.requests().node().clock()::lower);
        lastRead = null;
        joined.ifPresent(this::onReadResult);
    }

    private void requireTimeForRetry() {
        if (conflicts > 0 && !retryPolicy.hasTimeForWrite()) {
            throw nothingWritten("others had changed the key " + conflicts + (conflicts == 1 ? " time" : " times")
                    + ", each time after it was read for this " + name);
        }
    }

    /**
     * Returns the exception for a call that was interrupted while none of its writes was in flight. A read that continues
     * in the background has no effect on the outcome.
     */
    final RequestInterruptedException interrupted() {
        return isPartlyApplied()
                ? new RequestInterruptedException(
                        Outcome.UNKNOWN, name + ": the calling thread was interrupted after some siblings were written")
                : new RequestInterruptedException(
                        Outcome.NOT_APPLIED, name + ": the calling thread was interrupted before anything was written");
    }

    private ReplicasFailedException nothingWritten(String reason) {
        int required = view.writing().quorum().orElse(view.options().writeQuorum());
        return new ReplicasFailedException(
                Outcome.NOT_APPLIED,
                0,
                required,
                name + ": nothing was written, because until the deadline " + reason
                        + ". Reduce the number of callers that update one key,"
                        + " make the function faster, or raise WriteOptions.timeout");
    }
}
