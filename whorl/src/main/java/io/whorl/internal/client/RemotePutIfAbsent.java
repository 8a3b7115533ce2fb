package io.whorl.internal.client;

import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.node.request.Gateway;
import io.whorl.core.node.request.KeyRequest.RegisterRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.spi.Lane;

/**
 * A client's {@code putIfAbsent} of a register. The put applies only if the register was removed no later than a bound,
 * and is repeated with a higher bound if the register was removed after it.
 *
 * <p>The client repeats the put, not the member, because a member cannot know whether the client is still waiting. A
 * delayed call could otherwise take effect after a retry with the same token has reported the put as not applied.
 */
final class RemotePutIfAbsent implements Callback<RegisterResult> {
    private final Gateway gateway;
    private final Lane timer;
    private final BucketDefinition bucket;
    private final RegisterOperation put;
    private final CoordinatorOptions options;
    private final Callback<RegisterResult> caller;
    private final long deadline;

    RemotePutIfAbsent(
            Gateway gateway,
            Lane timer,
            BucketDefinition bucket,
            RegisterOperation put,
            CoordinatorOptions options,
            Callback<RegisterResult> caller) {
        this.gateway = gateway;
        this.timer = timer;
        this.bucket = bucket;
        this.put = put;
        this.options = options;
        this.caller = caller;
        this.deadline = timer.nanoTime() + options.timeoutNanos();
    }

    /** Returns true for a caller's put, and false for an attempt of this class and for any other operation. */
    static boolean handles(RegisterOperation operation) {
        return operation.type() == RegisterOperationType.PUT_IF_ABSENT && !operation.fixedBound();
    }

    void start() {
        send(put.expected());
    }

    private void send(long bound) {
        CoordinatorOptions remaining = options.withTimeout(Math.max(1, deadline - timer.nanoTime()));
        gateway.submit(bucket, new RegisterRequest(put.withFixedBound(bound)), remaining, this);
    }

    @Override
    public void onSuccess(RegisterResult result) {
        if (result.applied() || result.value() != null) {
            caller.onSuccess(result);
        } else {
            send(result.version());
        }
    }

    @Override
    public void onFailure(Failure failure) {
        caller.onFailure(failure);
    }

    @Override
    public boolean isAwaited() {
        return caller.isAwaited();
    }
}
