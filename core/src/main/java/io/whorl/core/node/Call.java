package io.whorl.core.node;

import io.whorl.core.coordinate.RequestOptions;
import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.core.ring.BucketDefinition;

/**
 * A request of a caller on this node, from the call to its end. Whoever does it tells this of the end, which gives its room on the lane back
 * and tells the caller.
 *
 * @param <T> what a success brings
 */
abstract class Call<T> implements Callback<T> {

    final BucketDefinition bucket;
    final RequestOptions how;
    final Callback<T> caller;

    /** How many bytes its keys and values have. */
    final long size;

    // Set before it is handed to its lane.
    int partition;
    long deadline;

    private Admission admission;
    private long since;

    Call(BucketDefinition bucket, RequestOptions how, long size, Callback<T> caller) {
        this.bucket = bucket;
        this.how = how;
        this.size = size;
        this.caller = caller;
    }

    /** Its turn has come, on the lane. */
    abstract void begin(Callers callers);

    /** There is room for it: what it takes counts from here. */
    void admitted(Admission by, long now) {
        admission = by;
        since = now;
    }

    long admittedAt() {
        return since;
    }

    @Override
    public void succeeded(T result) {
        admission.leave(size);
        admission.succeeded(since);
        caller.succeeded(result);
    }

    @Override
    public void failed(Failure failure) {
        admission.leave(size);
        caller.failed(failure);
    }
}
