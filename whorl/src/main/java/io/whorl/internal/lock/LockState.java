package io.whorl.internal.lock;

import io.whorl.api.Held;
import io.whorl.api.RequestKind;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.feature.register.RegisterResult;
import io.whorl.internal.register.RegisterOps;
import io.whorl.internal.request.Op;
import java.util.Optional;

/**
 * The result of reading a lock's register.
 *
 * @param stored the register's value, whether or not its lease has expired
 * @param version the version of that value; if there is none, at least the version of the last change
 * @param expired true if the value's lease has expired, so that the lock may be taken over
 */
record LockState<V extends StoredLease>(Optional<Held<V>> stored, long version, boolean expired) {

    /** Reads a lock's register, and waits for the result. */
    static <V extends StoredLease> LockState<V> read(RegisterOps<String, V> ops, LocalLocks locks, String key) {
        RegisterOperation get = ops.readRequest(key).needingAge();
        RegisterResult read = Op.counted(ops.requests(), RequestKind.GET, () -> ops.prepare(get))
                .await();
        Optional<Held<V>> stored = ops.toHeld(get, read);
        boolean expired = stored.isPresent()
                && (stored.get().value().hasExpired(read.age(), ops.requests().node()::clusterMillis)
                        || locks.observeExpiry(stored.get()));
        return new LockState<>(stored, read.version(), expired);
    }

    /** Returns the owner, or empty if the lock is free. */
    Optional<Held<V>> owner() {
        return expired ? Optional.empty() : stored;
    }
}
