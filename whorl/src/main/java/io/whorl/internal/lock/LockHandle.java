package io.whorl.internal.lock;

import io.whorl.api.BucketMismatchException;
import io.whorl.api.Change;
import io.whorl.api.Held;
import io.whorl.api.Lock;
import io.whorl.api.Registers;
import io.whorl.api.WhorlException;
import io.whorl.core.feature.register.LockLease;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.spi.Lane;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.register.RegisterOps;
import io.whorl.internal.register.RegistersHandle;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.RequestDispatcher;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** An acquired lock, which renews its own lease. {@link LockLease} tracks how long it is held. */
final class LockHandle implements Lock {
    /** How often an owner checks whether its lock was released by force, if its renewals are further apart. */
    private static final long CHECK_INTERVAL_NANOS = 500_000_000L;

    /** Limits the checks of a node or client that holds many locks to 200 per second. */
    private static final long MIN_CHECK_INTERVAL_NANOS_PER_LOCK = 5_000_000L;

    private final RegisterOps<String, LockOwnership> ops;
    private final LocalLocks locks;
    private final RequestDispatcher requests;
    private final Platform platform;
    private final Registers<String, LockOwnership> registers;
    private final String key;
    private final LockOwnership owner;
    private final LockLease tenure;
    private final boolean hasUnknownWrite;
    private final String acquiredBy = Thread.currentThread().getName();
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private Lane.Timer nextRenewal = () -> {};
    private Lane.Timer nextCheck = () -> {};
    private long renewals;
    private boolean ended;

    /**
     * Creates a lock that is not renewed until {@link #start} is called.
     *
     * @param acquired when the request that acquired the lock was sent
     * @param hasUnknownWrite true if an earlier request to acquire the lock has an unknown outcome
     */
    LockHandle(
            RegisterOps<String, LockOwnership> ops,
            LocalLocks locks,
            String key,
            Held<LockOwnership> held,
            long acquired,
            boolean hasUnknownWrite) {
        this.ops = ops;
        this.locks = locks;
        this.requests = ops.requests();
        this.platform = requests.platform();
        this.registers = new RegistersHandle<>(ops);
        this.key = key;
        this.owner = held.value();
        this.tenure = new LockLease(held.version(), owner.leaseNanos(), acquired);
        this.hasUnknownWrite = hasUnknownWrite;
    }

    /** Returns the name of the thread that acquired the lock. */
    String acquiredBy() {
        return acquiredBy;
    }

    @Override
    public long token() {
        return tenure.token();
    }

    @Override
    public synchronized boolean isHeld() {
        return !ended && tenure.isHeld(platform.nanoTime());
    }

    @Override
    public CompletionStage<Void> lost() {
        return lost.minimalCompletionStage();
    }

    /** Starts to renew and to check the lock. */
    void start() {
        renewLater();
        if (owner.leaseNanos() > LockLease.RENEWALS_PER_LEASE * CHECK_INTERVAL_NANOS) {
            checkLater();
        }
    }

    private void checkLater() {
        long delayNanos = Math.max(CHECK_INTERVAL_NANOS, MIN_CHECK_INTERVAL_NANOS_PER_LOCK * locks.heldCount());
        Lane.Timer timer = requests.schedule(delayNanos, this::check, this::lose);
        synchronized (this) {
            if (!ended) {
                nextCheck = timer;
                return;
            }
        }
        timer.cancel();
    }

    /** Reads the register, so that an owner with a long lease learns of a forced release before its next renewal. */
    private void check() {
        if (hasEnded()) {
            return;
        }
        RegisterOperation get = ops.readRequest(key);
        Op.uncounted(() -> ops.prepare(get))
                .start()
                .thenApply(result -> ops.toHeld(get, result))
                .whenComplete((current, failure) -> {
                    if (failure == null ? isOwnedElseLose(current) : isTemporaryElseLose(failure)) {
                        checkLater();
                    }
                });
    }

    /** Returns true if the register holds this owner. Otherwise ends the lock, and confirms a forced release. */
    private boolean isOwnedElseLose(Optional<Held<LockOwnership>> current) {
        Optional<LockOwnership> stored = current.map(Held::value);
        if (stored.equals(Optional.of(owner))) {
            return true;
        }
        if (stored.equals(Optional.of(owner.revoked()))) {
            surrender();
        } else {
            lose();
        }
        return false;
    }

    /** Returns true if a later request may succeed. Otherwise the lock's bucket or cluster is gone, and the lock ends. */
    private boolean isTemporaryElseLose(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof BucketMismatchException) {
            lose();
            return false;
        }
        return true;
    }

    private void renewLater() {
        long number;
        synchronized (this) {
            number = ++renewals;
        }
        Lane.Timer timer = requests.schedule(renewalDelayNanos(), this::renew, this::lose);
        synchronized (this) {
            if (!ended) {
                // A short timer may already have fired and scheduled its successor.
                nextRenewal = number == renewals ? timer : nextRenewal;
                return;
            }
        }
        timer.cancel();
    }

    private synchronized long renewalDelayNanos() {
        return tenure.pauseNanos(platform.nanoTime());
    }

    /**
     * Returns a handle whose requests time out when the lease expires. By then the lock is lost, and the owner must be
     * notified.
     */
    private synchronized RegisterOps<String, LockOwnership> withLeaseTimeout() {
        return ops.withTimeout(Math.max(1, tenure.remainingNanos(platform.nanoTime())));
    }

    private synchronized long version() {
        return tenure.version();
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    /** Renews the lease. Runs on the callback executor. */
    private void renew() {
        if (hasEnded()) {
            return;
        }
        if (!isHeld()) {
            lose();
            return;
        }
        long sent = platform.nanoTime();
        CompletableFuture<Change<LockOwnership>> renewal;
        try {
            renewal = withLeaseTimeout().replace(key, version(), owner).startAsContinuation();
        } catch (WhorlException e) {
            renewLater();
            return;
        }
        renewal.whenComplete((change, failure) -> {
            if (failure == null) {
                onRegisterRead(change.current(), change.applied() ? sent : 0, change.applied());
            } else if (isTemporaryElseLose(failure)) {
                reread();
            }
        });
    }

    /** See {@link LocalLocks#renewBeforeSkip}. */
    void renewBeforeSkip(long skippedNanos) {
        if (renewAndWait()) {
            return;
        }
        synchronized (this) {
            tenure.shorten(skippedNanos);
        }
        if (!isHeld()) {
            lose();
        }
    }

    private boolean renewAndWait() {
        try {
            // A scheduled renewal may get in between, and change the version.
            while (isHeld()) {
                long sent = platform.nanoTime();
                Change<LockOwnership> change = registers.replace(key, version(), owner);
                Optional<Held<LockOwnership>> own = change.current();
                if (!isOwnedElseLose(own)) {
                    return false;
                }
                synchronized (this) {
                    if (change.applied()) {
                        tenure.onRenewed(own.get().version(), sent);
                        return true;
                    }
                    tenure.onConfirmed(own.get().version());
                }
            }
            return false;
        } catch (WhorlException e) {
            return false;
        }
    }

    /** Reads the register to find out the outcome of a failed renewal. */
    private void reread() {
        withLeaseTimeout().get(key).startAsContinuation().whenComplete((current, failure) -> {
            if (failure == null) {
                onRegisterRead(current, 0, false);
            } else if (isTemporaryElseLose(failure)) {
                renewLater();
            }
        });
    }

    private void onRegisterRead(Optional<Held<LockOwnership>> current, long sent, boolean renewed) {
        if (!isOwnedElseLose(current)) {
            return;
        }
        synchronized (this) {
            if (renewed) {
                tenure.onRenewed(current.get().version(), sent);
            } else {
                tenure.onConfirmed(current.get().version());
            }
        }
        renewLater();
    }

    /**
     * Ends the lock and cancels its renewal and its check, whose timers would keep it on the heap. Returns false if it had already
     * ended.
     */
    private boolean end() {
        Lane.Timer renewal;
        Lane.Timer check;
        synchronized (this) {
            if (ended) {
                return false;
            }
            ended = true;
            renewal = nextRenewal;
            check = nextCheck;
        }
        renewal.cancel();
        check.cancel();
        return true;
    }

    private void lose() {
        if (end()) {
            locks.remove(owner);
            reportLoss();
        }
    }

    private void reportLoss() {
        requests.callbacks().run(() -> lost.complete(null));
    }

    /**
     * Reports the lock as lost and starts its release, because it was revoked or its node or client is closing. Does
     * not block.
     */
    void surrender() {
        if (end()) {
            reportLoss();
            release();
        }
    }

    @Override
    public void close() {
        if (end()) {
            LockRelease<LockOwnership> release = release();
            requests.requireMayBlock();
            // Uninterruptible: jobs often end by an interrupt, and the next owner should not have to wait a whole
            // lease.
            release.await(ops.timeoutNanos());
        }
    }

    private LockRelease<LockOwnership> release() {
        LockRelease<LockOwnership> release = new LockRelease<>(ops, locks, key, owner);
        locks.remove(owner);
        release.start(version(), hasUnknownWrite);
        return release;
    }

    @Override
    public String toString() {
        return "Lock[" + key + " of " + ops.bucket().name() + ", token " + token() + "]";
    }
}
