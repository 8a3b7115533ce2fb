package io.whorl.internal.lock;

import io.whorl.api.Change;
import io.whorl.api.Held;
import io.whorl.api.Outcome;
import io.whorl.api.RequestInterruptedException;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.register.RegisterOps;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One call of {@code forceRelease}, on the caller's thread.
 *
 * <p>Removing the register at once would let the next caller in while the owner still believes that it holds the lock.
 * The call therefore first replaces the owner with its {@linkplain LockOwnership#revoked revocation}, which keeps other
 * callers out. A live owner finds the revocation at its next check, reports the loss, and removes the register. If the
 * owner does not react, this call removes the register. If this caller dies too, the revocation expires like any lease.
 */
final class LockRevocation {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RegisterOps<String, LockOwnership> ops;
    private final LocalLocks locks;
    private final Platform platform;
    private final String key;

    LockRevocation(RegisterOps<String, LockOwnership> ops, LocalLocks locks, String key) {
        this.ops = ops;
        this.locks = locks;
        this.platform = ops.requests().platform();
        this.key = key;
    }

    /** Frees the lock, and returns true if it was held. */
    boolean run() {
        LockState<LockOwnership> state = LockState.read(ops, locks, key);
        if (state.expired()) {
            // The lock is free, but its value would keep rejecting the calls of Registers.
            ops.changeAsStep(key, state.version(), null);
        }
        Optional<Held<LockOwnership>> current = state.owner();
        while (current.isPresent() && !current.get().value().isRevoked()) {
            LockOwnership owner = current.get().value();
            // The change fails if the lock was renewed, or passed on, since it was read.
            Change<LockOwnership> change = ops.changeAsStep(key, current.get().version(), owner.revoked());
            current = change.current();
            if (change.applied()) {
                locks.find(owner).ifPresent(LockHandle::surrender);
            }
        }
        try {
            current.ifPresent(this::removeAfterNotice);
        } catch (RequestInterruptedException e) {
            // The revocation is stored, even if the interrupted request was never sent.
            throw new RequestInterruptedException(
                    Outcome.UNKNOWN,
                    "releasing a lock by force: the calling thread was interrupted;"
                            + " the lock becomes free within seconds all the same");
        }
        return current.isPresent();
    }

    /** An interrupt ends the pause, and the next read throws. */
    private void removeAfterNotice(Held<LockOwnership> revocation) {
        long noticeEnd = platform.nanoTime() + revocation.value().leaseNanos();
        while (ops.get(key).await().equals(Optional.of(revocation))) {
            if (platform.nanoTime() - noticeEnd >= 0) {
                ops.changeAsStep(key, revocation.version(), null);
                return;
            }
            platform.parkNanos(this, POLL_NANOS);
        }
    }
}
