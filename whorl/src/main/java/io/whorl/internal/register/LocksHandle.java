package io.whorl.internal.register;

import io.whorl.api.DurationText;
import io.whorl.api.Lock;
import io.whorl.api.Locks;
import java.time.Duration;
import java.util.Objects;

/**
 * The handle of a bucket of locks. Each lock is a register that holds its owner and lease. {@link LockAcquisition}
 * decides when a lock can be taken over.
 */
public final class LocksHandle implements Locks {
    private static final Duration MIN_LEASE = Duration.ofMillis(100);
    private static final Duration MAX_LEASE = Duration.ofDays(1);

    private final RegisterOps<String, LockOwnership> ops;
    private final LocalLocks locks;

    public LocksHandle(RegisterOps<String, LockOwnership> ops, LocalLocks locks) {
        this.ops = ops;
        this.locks = locks;
    }

    @Override
    public String name() {
        return ops.bucket().name();
    }

    @Override
    public Lock acquire(String key, Duration lease, Duration wait) {
        Objects.requireNonNull(lease, "lease");
        Objects.requireNonNull(wait, "wait");
        if (lease.compareTo(MIN_LEASE) < 0 || lease.compareTo(MAX_LEASE) > 0) {
            throw new IllegalArgumentException("the lease was " + DurationText.of(lease) + "; expected a lease from "
                    + DurationText.of(MIN_LEASE) + " to " + DurationText.of(MAX_LEASE));
        }
        if (wait.isNegative()) {
            throw new IllegalArgumentException(
                    "the time to wait was " + DurationText.of(wait) + "; expected zero, to try once, or more");
        }
        return new LockAcquisition(ops, locks, key, lease, wait).acquire();
    }

    @Override
    public boolean isLocked(String key) {
        return LockState.read(ops, locks, key).owner().isPresent();
    }

    @Override
    public boolean forceRelease(String key) {
        return new LockRevocation(ops, locks, key).run();
    }

    @Override
    public String toString() {
        return "Locks[" + name() + "]";
    }
}
