package io.whorl.core.feature.order;

import io.whorl.api.Outcome;
import io.whorl.core.coordinate.InFlightRequest;
import io.whorl.core.coordinate.RequestCompletion;
import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.state.ClusterState;
import java.util.function.Consumer;

/**
 * An update, a touch or an ordered add that this node is to coordinate. The write first waits until the node has the
 * {@link CoordinatorRole}. From then on it keeps the role on this node, until it is {@linkplain #release released}.
 */
public final class OrderedWrite implements InFlightRequest {
    private final ShardContext shard;
    private final CoordinatorRole role;
    private final RequestParameters params;
    private final Callback<WriteResult> caller;
    private final Consumer<OrderedWrite> coordinate;

    /** Null unless the write has had to wait. */
    private RequestCompletion<WriteResult> waiting;

    private boolean isAdmitted;

    OrderedWrite(
            ShardContext shard,
            CoordinatorRole role,
            RequestParameters params,
            Callback<WriteResult> caller,
            Consumer<OrderedWrite> coordinate) {
        this.shard = shard;
        this.role = role;
        this.params = params;
        this.caller = caller;
        this.coordinate = coordinate;
    }

    // ---- waiting for the role

    void await() {
        waiting = new RequestCompletion<>(shard, caller);
        waiting.register(this, params.deadlineNanos(), this::onDeadline);
    }

    void admit() {
        isAdmitted = true;
        if (waiting == null) {
            coordinate.accept(this);
        } else {
            waiting.deregister();
            waiting.handOver(sameCaller -> coordinate.accept(this));
        }
    }

    private void onDeadline() {
        stopWaiting(RequestFailures.rejected(
                params.writeQuorum(shard),
                "the write",
                1,
                "the other replica nodes have not handed over the coordination of the key's updates yet"));
    }

    @Override
    public void abort(FailureType kind, String detail) {
        stopWaiting(Failure.of(kind, Outcome.NOT_APPLIED, detail));
    }

    @Override
    public void onStateChanged(ClusterState state) {
        params.checkDropped(state).ifPresent(this::stopWaiting);
    }

    private void stopWaiting(Failure failure) {
        role.onAbandoned(this);
        waiting.deregister();
        waiting.fail(failure);
    }

    // ---- admitted

    /** Lets the role pass to another node. Idempotent. */
    public void release() {
        if (isAdmitted) {
            isAdmitted = false;
            role.onCompleted();
        }
    }
}
