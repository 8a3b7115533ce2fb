package io.whorl.internal.lock;

import io.whorl.api.Change;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Outcome;
import io.whorl.api.RequestKind;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.WhorlException;
import io.whorl.core.congestion.Backoff;
import io.whorl.core.message.Failure;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.register.RegisterResult;
import io.whorl.core.spi.Lane;
import io.whorl.internal.register.LeaseOwner;
import io.whorl.internal.register.RegisterOps;
import io.whorl.internal.request.Encoding;
import io.whorl.internal.request.FailureTranslator;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.TransientFailures;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The lock of a scheduled job, for ShedLock. It is claimed and released like any other lock, but ends at a time of the
 * cluster, and is not renewed. A job cannot be told that it has lost its lock. A closing node or client therefore gives the
 * job time to end, and otherwise leaves the lock taken. The methods block.
 */
public final class JobLock {
    private static final int MAX_UNKNOWN_OUTCOMES = 3;

    /** A shutdown waits for a job's release, and Spring and Kubernetes give a shutdown 30 s. */
    private static final Duration MAX_RELEASE_WAIT = Duration.ofSeconds(15);

    /** Keeps sums of nanoseconds from overflowing. */
    private static final Duration MAX_DURATION = Duration.ofDays(36_500);

    private static final Encoding<String, String> TEXTS =
            new Encoding<>(Codec.utf8(), Codec.utf8(), JobLease.MAX_BYTES);

    private final RegisterOps<String, String> ops;
    private final RequestDispatcher requests;
    private final LocalLocks locks;
    private final String key;
    private final String id;
    private final JobOwner owner = new JobOwner();
    private final LockClaim<String> claim;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** The latest end that a write of this owner may have stored. */
    private volatile Instant latestEnd = Instant.EPOCH;

    /** In the past until the lock is acquired, because a job that has not run must not be skipped. */
    private volatile Instant earliestEnd = Instant.EPOCH;

    /** The end that the last acknowledged write has stored. */
    private volatile Instant confirmedEnd = Instant.EPOCH;

    private volatile long version;

    /** Stops an extension on another thread, which could otherwise prolong what the release leaves in the register. */
    private volatile boolean isReleasing;

    /** Unregisters a lock that the application never releases. */
    private volatile Lane.Timer expiry = () -> {};

    private final class JobOwner implements LeaseOwner<String> {
        @Override
        public long leaseNanos() {
            return Duration.between(now(), latestEnd).toNanos();
        }

        @Override
        public boolean mustRelease(String stored) {
            return parse(stored).owner().equals(id) && !valueAfterRelease().equals(Optional.of(stored));
        }

        @Override
        public Optional<String> valueAfterRelease() {
            return Optional.of(new JobLease(earliestEnd, id))
                    .filter(lease -> lease.isHeldAt(now()))
                    .map(JobLease::text);
        }
    }

    JobLock(RegisterOps<String, ?> bucket, LocalLocks locks, String key) {
        this.requests = bucket.requests();
        this.ops = new RegisterOps<>(
                requests, bucket.bucket(), TEXTS, bucket.highestVersions(), bucket.timeoutNanos(), null);
        this.locks = locks;
        this.key = key;
        this.id = requests.platform().randomUuid().toString();
        this.claim = new LockClaim<>(ops, locks, key, owner);
    }

    /** Counts as in flight until the lock is registered or withdrawn, so that a closing node waits for it. */
    boolean acquire(Duration atMost, Duration atLeast) {
        requests.requireMayBlock();
        requests.enter();
        try {
            return take(atMost, atLeast, true);
        } catch (Throwable e) {
            unregister();
            claim.withdraw();
            throw e;
        } finally {
            requests.leave();
        }
    }

    /**
     * Counts both times again from now. Returns false if the lock has ended. Retries while the lock holds, because ShedLock
     * stops renewing a lock after one exception.
     */
    public boolean extend(Duration atMost, Duration atLeast) {
        for (int failures = 0; !isReleasing; failures++) {
            try {
                return tryExtend(atMost, atLeast);
            } catch (WhorlException e) {
                if (!TransientFailures.isTransient(e, requests)
                        || !now().isBefore(confirmedEnd)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                requests.platform().parkNanos(this, Backoff.OVERLOAD.delayAfter(failures));
            }
        }
        return false;
    }

    private boolean tryExtend(Duration atMost, Duration atLeast) {
        boolean isBucketGone = requests.node()
                .state()
                .filter(state -> state.epoch() >= ops.bucket().number()
                        && state.bucket(ops.bucket().number()).isEmpty())
                .isPresent();
        if (!isBucketGone && take(atMost, atLeast, false)) {
            return true;
        }
        if (!isReleasing) {
            unregister();
        }
        return false;
    }

    private boolean take(Duration atMost, Duration atLeast, boolean mayBeFree) {
        long deadline = requests.platform().nanoTime() + MAX_UNKNOWN_OUTCOMES * ops.timeoutNanos();
        int unknownOutcomes = 0;
        while (deadline - requests.platform().nanoTime() > 0) {
            try {
                Optional<Held<String>> stored = read();
                boolean mayTake = stored.map(held -> parse(held.value()))
                        .filter(lease -> lease.isHeldAt(now()))
                        .map(lease -> lease.owner().equals(id) && !isReleasing)
                        .orElse(mayBeFree);
                if (!mayTake || write(stored, capped(atMost), capped(atLeast))) {
                    return mayTake;
                }
            } catch (WhorlException e) {
                if (e.outcome() != Outcome.UNKNOWN
                        || ++unknownOutcomes == MAX_UNKNOWN_OUTCOMES
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
        throw new RequestTimedOutException(0, 1, this + " was changed by others until the timeout; try again");
    }

    private Optional<Held<String>> read() {
        RegisterOperation get = ops.readRequest(key).precedingChange();
        RegisterResult result =
                Op.counted(requests, RequestKind.GET, () -> ops.prepare(get)).await();
        RegisterOps.requireNoLock(ops.bucket(), result.value());
        return ops.toHeld(get, result);
    }

    private boolean write(Optional<Held<String>> stored, Duration atMost, Duration atLeast) {
        Instant now = now();
        Instant end = now.plus(atMost);
        latestEnd = end.isAfter(latestEnd) ? end : latestEnd;
        Change<String> change = claim.write(stored, new JobLease(end, id).text());
        if (!change.applied()) {
            return false;
        }
        version = change.current().map(Held::version).orElse(version);
        confirmedEnd = end;
        expiry.cancel();
        if (!locks.add(this)) {
            throw requests.closedException();
        }
        earliestEnd = now.plus(atLeast);
        expiry = requests.schedule(atMost.toNanos(), () -> locks.remove(this), () -> locks.remove(this));
        return true;
    }

    /**
     * Releases the lock, also while the node or client is closing. An interrupt does not end the wait.
     *
     * @throws WhorlException if the lock is not released in time. The attempts then continue in the background
     */
    public void release() {
        isReleasing = true;
        LockRelease<String> release = new LockRelease<>(ops, locks, key, owner);
        release.ended().thenRun(this::unregister);
        release.start(version, claim.hasUnknownWrite());
        requests.requireMayBlock();
        requests.awaitUninterruptibly(release.ended(), Math.max(ops.timeoutNanos(), MAX_RELEASE_WAIT.toNanos()));
        boolean hasEnded = release.ended().isDone();
        // A lock is gone with its bucket.
        Optional<Failure> failure = release.lastFailure().filter(last -> last.kind() != FailureType.BUCKET_MISMATCH);
        if (failure.isPresent()) {
            throw FailureTranslator.exception(failure.get());
        }
        if (!hasEnded) {
            throw requests.isClosed()
                    ? requests.closedException()
                    : new RequestTimedOutException(
                            0, 1, this + " is not released yet; the attempts continue in the background");
        }
    }

    /** Returns a future that completes when the lock has been released or has ended, or after the given time. */
    CompletableFuture<Void> releasedWithin(long nanos) {
        requests.onTimer(Math.max(0, Math.min(nanos, owner.leaseNanos())), this::unregister);
        return released;
    }

    private void unregister() {
        expiry.cancel();
        locks.remove(this);
        released.complete(null);
    }

    private static Duration capped(Duration duration) {
        return duration.compareTo(MAX_DURATION) > 0 ? MAX_DURATION : duration;
    }

    private JobLease parse(String text) {
        return JobLease.parse(text, ops.bucket().name(), key);
    }

    private Instant now() {
        return Instant.ofEpochMilli(requests.node().clusterMillis());
    }

    @Override
    public String toString() {
        return "lock '" + key + "' of '" + ops.bucket().name() + "'";
    }
}
