package io.whorl.core.node.request;

import io.whorl.core.feature.register.RegisterCommand;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.ring.ReplicaId;

/**
 * Replaces the value of a register, and keeps its expiry. The coordinator reads the expiry first. A version has only one, so
 * the condition of the replace ensures that the expiry is still the same.
 */
final class ExpiryKeepingReplace implements Callback<RegisterResult> {
    private final RegisterHost registers;
    private final RegisterOperation replace;
    private final PendingRequest<RegisterResult> pending;

    private ExpiryKeepingReplace(
            RegisterHost registers, RegisterOperation replace, PendingRequest<RegisterResult> pending) {
        this.registers = registers;
        this.replace = replace;
        this.pending = pending;
    }

    static void begin(RegisterHost registers, RegisterOperation replace, PendingRequest<RegisterResult> pending) {
        ReplicaId id = pending.replicaId();
        RegisterCommand get = new RegisterCommand(
                id, replace.key(), RegisterOperationType.GET, 0, 1, null, false, pending.deadline());
        registers.begin(get, new ExpiryKeepingReplace(registers, replace, pending));
    }

    /** A replace of an older version is sent too, because only the writer knows whether an earlier attempt was applied. */
    @Override
    public void onSuccess(RegisterResult current) {
        if (current.version() < replace.expected()) {
            pending.onSuccess(current);
        } else {
            registers.begin(replace.toCommand(pending.replicaId(), pending.deadline(), current.attributes()), pending);
        }
    }

    @Override
    public void onFailure(Failure failure) {
        pending.onFailure(failure);
    }
}
