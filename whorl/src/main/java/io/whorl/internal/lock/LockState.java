package io.whorl.internal.lock;

import io.whorl.api.Held;
import io.whorl.api.RequestKind;
import io.whorl.core.message.consensus.RegisterAge;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.register.RegisterResult;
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
record LockState(Optional<Held<LockOwnership>> stored, long version, boolean expired) {

    /** Reads a lock's register, and waits for the result. */
    static LockState read(RegisterOps<String, LockOwnership> ops, LocalLocks locks, String key) {
        RegisterOperation get = ops.readRequest(key).needingAge();
        RegisterResult read = Op.counted(ops.requests(), RequestKind.GET, () -> ops.prepare(get))
                .await();
        Optional<Held<LockOwnership>> stored = ops.toHeld(get, read);
        return new LockState(stored, read.version(), stored.isPresent() && isExpired(stored.get(), read.age(), locks));
    }

    private static boolean isExpired(Held<LockOwnership> lock, RegisterAge age, LocalLocks locks) {
        LockOwnership owner = lock.value();
        long ageNanos = owner.countsLeaseFromWrite() ? age.storedNanos() : age.committedNanos();
        return ageNanos > owner.leaseNanos() || locks.observeExpiry(lock);
    }

    /** Returns the owner, or empty if the lock is free. */
    Optional<Held<LockOwnership>> owner() {
        return expired ? Optional.empty() : stored;
    }
}
