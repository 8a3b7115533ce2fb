package io.whorl.internal.lock;

import io.whorl.core.message.consensus.RegisterAge;
import java.util.function.LongSupplier;

/** The value of a lock's register, from which a caller decides whether the lock is free. Implementations compare by value. */
sealed interface StoredLease permits LockOwnership, JobLease {
    /** Returns how long the lock remains held after this value was written. */
    long leaseNanos();

    /** Returns true if the lock is free, given the age that the replicas report for this value. */
    boolean hasExpired(RegisterAge age, LongSupplier clusterMillis);
}
