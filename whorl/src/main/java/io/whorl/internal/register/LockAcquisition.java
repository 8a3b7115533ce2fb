package io.whorl.internal.register;

import io.whorl.api.DurationText;
import io.whorl.api.Held;
import io.whorl.api.Lock;
import io.whorl.api.LockHeldException;
import io.whorl.api.NodeClosedException;
import io.whorl.api.Outcome;
import io.whorl.api.OverloadedException;
import io.whorl.api.QuorumUnavailableException;
import io.whorl.api.ReplicasFailedException;
import io.whorl.api.RequestInterruptedException;
import io.whorl.api.RequestKind;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.StorageFullException;
import io.whorl.core.message.Callback;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.register.RegisterResult;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.register.LocalLockTurns.LockName;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.PreparedOp;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.RequestSender;
import io.whorl.internal.request.SingleRequest;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One call of {@code acquire}, on the caller's thread.
 *
 * <p>An attempt reads the register, and writes this owner into it if it is empty or its version is older than its
 * owner's lease. The lock is acquired only by a write that is known to be applied, and the lease counts from before
 * that write was sent. If the register turns out to hold this owner from an earlier write, it is written again, because
 * that version has already been ageing.
 *
 * <p>Callers take turns in the order of their arrival: threads in {@link LocalLockTurns}, and nodes and clients in the
 * {@link LockQueue}. A caller leaves a free lock to an earlier waiter. It does so even past its own deadline, until
 * that waiter has taken the lock or counts as dead, so that the call fails only if the lock was really held.
 *
 * <p>A call that throws releases whatever its writes may have acquired.
 */
final class LockAcquisition {
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int POLLS_PER_LEASE = 10;

    /** Well below a waiter's grace period, within which the waiter must notice that the lock is free. */
    private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private static final long MIN_POLL_NANOS_PER_WAITER = TimeUnit.MILLISECONDS.toNanos(2);

    /** The pause between polls is at most this fraction of the time for which the lock has had its owner. */
    private static final int TENURE_PER_POLL = 4;

    private static final long NO_VERSION = -1;

    /** Attempts after the end of the wait, made only while the last one did not show whether the lock is available. */
    private static final int MAX_EXTRA_ATTEMPTS = 3;

    /** How long a call that throws waits for its release, which then continues in the background. */
    private static final long RELEASE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RegisterOps<String, LockOwnership> ops;
    private final LocalLocks locks;
    private final RequestDispatcher requests;
    private final Platform platform;
    private final String key;
    private final LockOwnership self;
    private final Duration wait;
    private final long deadline;
    private final LockQueue queue;
    private int extraAttempts;

    /** True while no other thread of this node or client comes before this one. */
    private boolean isFirstLocally;

    /** True if the last attempt found the lock free, and left it to an earlier waiter. */
    private boolean deferring;

    /** The register's version when this caller last deferred. */
    private long deferredVersion = NO_VERSION;

    /** True if the lock was taken and released again between the last two attempts that deferred. */
    private boolean takenMeanwhile;

    /** When this caller last saw the lock's owner change. */
    private long ownerChangedAt;

    /** The other owner that the last attempt found; null if it found none. */
    private LockOwnership otherOwner;

    /**
     * Completes when the last write has ended, even if the caller has stopped waiting for it; null before the first
     * write.
     */
    private CompletableFuture<Void> lastWrite;

    /** True if a write is in flight, was applied, or has an unknown outcome. */
    private boolean mayOwn;

    LockAcquisition(
            RegisterOps<String, LockOwnership> ops, LocalLocks locks, String key, Duration lease, Duration wait) {
        this.ops = ops;
        this.locks = locks;
        this.requests = ops.requests();
        this.platform = requests.platform();
        this.key = key;
        this.self = LockOwnership.newOwner(lease, platform);
        this.wait = wait;
        this.ownerChangedAt = platform.nanoTime();
        this.deadline = platform.nanoTime() + TimeUnit.NANOSECONDS.convert(wait);
        this.queue = new LockQueue(ops, locks, ops.encoding().key(key), self);
    }

    Lock acquire() {
        requests.requireMayBlock();
        LockName name = new LockName(ops.bucket().number(), key);
        // A caller that does not get the turn in time still makes one attempt, which shows why it cannot have the lock.
        isFirstLocally = !wait.isZero() && locks.turns().enter(name, deadline - platform.nanoTime());
        try {
            return acquireOrRelease();
        } finally {
            if (isFirstLocally) {
                locks.turns().leave(name);
            }
            queue.leave();
        }
    }

    private Lock acquireOrRelease() {
        try {
            Lock lock = attemptUntilDeadline();
            queue.removeOvertaken();
            return lock;
        } catch (RuntimeException | Error e) {
            if (mayOwn) {
                LockRelease release = new LockRelease(ops, locks, key, self);
                release.startAfter(lastWrite);
                release.await(RELEASE_WAIT_NANOS);
            }
            throw e;
        }
    }

    private Lock attemptUntilDeadline() {
        while (true) {
            Optional<LockHandle> lock;
            CompletableFuture<Void> previousWrite = lastWrite;
            try {
                lock = attemptUnlessClosing();
                if (lock.isEmpty() && isFirstLocally && !isPastDeadline()) {
                    queue.join();
                }
            } catch (QuorumUnavailableException
                    | RequestTimedOutException
                    | OverloadedException
                    | ReplicasFailedException
                    | NodeClosedException e) {
                // A client also gets this exception from the members that it calls.
                if (e instanceof NodeClosedException && requests.isClosed()) {
                    throw e;
                }
                boolean undecided = lastWrite != previousWrite && e.outcome() == Outcome.UNKNOWN;
                if (undecided && mayRetryAtOnce()) {
                    continue;
                }
                // A standby that waits to become leader must not give up because of the very failure that it exists
                // for.
                if (isPastDeadline()) {
                    throw e;
                }
                pause(MAX_PAUSE_NANOS, deadline - platform.nanoTime());
                continue;
            }
            if (lock.isPresent()) {
                return lock.get();
            }
            if (deferring && !takenMeanwhile) {
                pause(pollNanos(), Long.MAX_VALUE);
                continue;
            }
            if (!deferring && otherOwner == null && mayRetryAtOnce()) {
                continue;
            }
            if (isPastDeadline()) {
                throw lockHeld();
            }
            pause(pollNanos(), deadline - platform.nanoTime());
        }
    }

    /** Polls often while the lock changes hands quickly and this caller is next, and seldom while one owner keeps it. */
    private long pollNanos() {
        long nanos = Math.max(
                MIN_POLL_NANOS_PER_WAITER * (1 + queue.position()),
                (platform.nanoTime() - ownerChangedAt) / TENURE_PER_POLL);
        return Math.min(nanos, Math.min(self.leaseNanos() / POLLS_PER_LEASE, MAX_POLL_NANOS));
    }

    private boolean isPastDeadline() {
        return platform.nanoTime() - deadline >= 0;
    }

    private boolean mayRetryAtOnce() {
        return !isPastDeadline() || extraAttempts++ < MAX_EXTRA_ATTEMPTS;
    }

    /**
     * The attempt counts as in flight until its lock is registered, so that a closing node waits for it and releases
     * the lock.
     */
    private Optional<LockHandle> attemptUnlessClosing() {
        requests.enter();
        try {
            Optional<LockHandle> lock = attempt();
            lock.ifPresent(this::start);
            return lock;
        } finally {
            requests.leave();
        }
    }

    private Optional<LockHandle> attempt() {
        queue.refresh(isFirstLocally);
        long readAt = platform.nanoTime();
        LockState state = LockState.read(ops, locks, key);
        queue.onRoundTrip(platform.nanoTime() - readAt);
        if (!mayWrite(state)) {
            return Optional.empty();
        }
        RegisterOperation write = ops.writeRequest(key, state.stored(), self);
        long sent = platform.nanoTime();
        RegisterResult written = send(write);
        otherOwner = otherOwner(ops.toHeld(write, written));
        if (!written.applied()) {
            return Optional.empty();
        }
        LockHandle lock = new LockHandle(ops, locks, key, new Held<>(self, written.version()), sent);
        // A write can take longer than a short lease, for example while the register's writer changes.
        return lock.isHeld() || !mayRetryAtOnce() ? Optional.of(lock) : Optional.empty();
    }

    /** Returns true if the register holds this caller already, or the lock is free and it is this caller's turn. */
    private boolean mayWrite(LockState state) {
        LockOwnership previousOwner = otherOwner;
        otherOwner = otherOwner(state.stored());
        if (!Objects.equals(previousOwner, otherOwner)) {
            ownerChangedAt = platform.nanoTime();
        }
        deferring = false;
        if (state.stored().isPresent() && otherOwner == null) {
            return true;
        }
        if (state.owner().isPresent()) {
            return false;
        }
        deferring = !queue.mayTakeFreeLock();
        if (deferring) {
            takenMeanwhile = deferredVersion != NO_VERSION && deferredVersion != state.version();
            deferredVersion = state.version();
        }
        return !deferring;
    }

    private RegisterResult send(RegisterOperation write) {
        boolean mayOwnBefore = mayOwn;
        RequestSender<RegisterResult> sender =
                (gateway, callback) -> ops.sender(write).send(gateway, watch(callback));
        PreparedOp<RegisterResult> request =
                new SingleRequest<>(requests, "acquiring a lock", ops.timeoutNanos(), sender, Function.identity());
        try {
            RegisterResult result =
                    Op.counted(requests, RequestKind.PUT, () -> request).await();
            mayOwn = mayOwnBefore || result.applied();
            return result;
        } catch (QuorumUnavailableException | OverloadedException | StorageFullException e) {
            mayOwn = mayOwnBefore || mayOwn && e.outcome() != Outcome.NOT_APPLIED;
            throw e;
        }
    }

    private LockOwnership otherOwner(Optional<Held<LockOwnership>> current) {
        return current.map(Held::value).filter(owner -> !owner.equals(self)).orElse(null);
    }

    /** Wraps the callback of a write that is about to be sent. */
    private Callback<RegisterResult> watch(Callback<RegisterResult> callback) {
        WatchedCallback<RegisterResult> watched = new WatchedCallback<>(callback);
        lastWrite = watched.ended();
        mayOwn = true;
        return watched;
    }

    private void start(LockHandle lock) {
        if (!locks.add(self, lock)) {
            locks.remove(self);
            throw requests.closedException();
        }
        lock.start();
    }

    private LockHeldException lockHeld() {
        String lock = "lock '" + key + "' of '" + ops.bucket().name() + "'";
        String waited = wait.isZero() ? "" : " after a wait of " + DurationText.of(wait);
        Optional<LockHandle> local = Optional.ofNullable(otherOwner).flatMap(locks::find);
        if (local.isPresent()) {
            return new LockHeldException(lock + " is held by this process" + waited + ": thread '"
                    + local.get().acquiredBy()
                    + "' acquired it and has not closed it. Locks are not reentrant;"
                    + " close that lock first, or wait longer");
        }
        String owner = otherOwner != null && otherOwner.isInThisProcess()
                ? "another owner in the same JVM"
                : "another process";
        return new LockHeldException(lock + " is held by " + owner + waited + "; wait longer, or do without it");
    }

    /** Waits for a random time up to {@code maxNanos}, but no longer than {@code remainingNanos}. */
    private void pause(long maxNanos, long remainingNanos) {
        long nanos = 1 + platform.random().nextLong(maxNanos);
        platform.parkNanos(this, Math.min(nanos, remainingNanos));
        if (Thread.currentThread().isInterrupted()) {
            throw new RequestInterruptedException(
                    mayOwn ? Outcome.UNKNOWN : Outcome.NOT_APPLIED,
                    "waiting for a lock: the calling thread was interrupted");
        }
    }
}
