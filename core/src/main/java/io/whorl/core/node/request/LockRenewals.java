package io.whorl.core.node.request;

import io.whorl.core.feature.register.LockMarker;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.meter.MemoryAccount;

/** Recognizes the requests that renew the lease of a lock. A lock would be lost if they waited behind a flood of others. */
public final class LockRenewals {
    private LockRenewals() {}

    /** Decides by the request's value, so a member also recognizes the renewals of its clients. */
    public static boolean includes(KeyRequest<?> request) {
        return request instanceof KeyRequest.RegisterRequest register
                && register.operation().type() == RegisterOperationType.REPLACE
                && LockMarker.isIn(register.operation().value())
                && request.bytes() <= MemoryAccount.SMALL_BYTES;
    }
}
