package io.whorl.core.request;

import io.whorl.core.admission.InboxRequest;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.Callback;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;

/**
 * A {@link KeyRequest} that was submitted on this node and has not completed. The code that executes the request
 * completes this callback, which releases the request's capacity on the lane and then notifies the caller.
 *
 * @param <R> the result of a successful request
 */
public final class PendingRequest<R> extends InboxRequest<R> {

    final BucketDefinition bucket;
    final CoordinatorOptions options;

    private final KeyRequest<R> request;
    private final int partition;

    public PendingRequest(
            BucketDefinition bucket,
            int partition,
            KeyRequest<R> request,
            CoordinatorOptions options,
            Callback<R> caller) {
        super(request.bytes(), caller);
        this.bucket = bucket;
        this.partition = partition;
        this.request = request;
        this.options = options;
    }

    @Override
    protected long timeoutNanos() {
        return options.timeoutNanos();
    }

    KeyRequest<R> request() {
        return request;
    }

    /** Returns the bucket and partition that the request concerns. */
    ReplicaId replicaId() {
        return new ReplicaId(bucket.number(), partition);
    }
}
