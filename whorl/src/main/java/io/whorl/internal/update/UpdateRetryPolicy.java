package io.whorl.internal.update;

import io.whorl.api.Outcome;
import io.whorl.api.WhorlException;
import io.whorl.core.congestion.Backoff;
import io.whorl.core.coordinate.UpdateFences;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.TransientFailures;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides when an update retries, and until when.
 *
 * <p>If a write was not applied for a transient reason, the update retries with exponential backoff, so that callers do
 * not keep an overloaded cluster overloaded. If the key had changed, it retries immediately, because another update
 * succeeded and the system is making progress.
 *
 * <p>The first call of the application's function does not count toward the timeout. Even a function that is slower
 * than the timeout therefore gets its result written, unless another caller changes the key in the meantime.
 */
final class UpdateRetryPolicy {
    private static final Backoff BACKOFF = Backoff.ofMillis(2, 100);

    /**
     * Another write is attempted only if the remaining time exceeds the slowest write so far by this factor, so that it
     * does not end with an unknown outcome.
     */
    private static final int SAFETY_FACTOR = 3;

    private final Platform platform;
    private long deadline;
    private long backoffNanos = BACKOFF.minNanos();
    private boolean called;
    private long sentAt;
    private long slowestWriteNanos;

    /** The last delay of {@link #onSiblings}; 0 unless the previous read found siblings. */
    private long siblingDelayNanos;

    private long siblingsAwaitedUntil;

    UpdateRetryPolicy(Platform platform, long nanos) {
        this.platform = platform;
        this.deadline = platform.nanoTime() + nanos;
    }

    /** Returns the deadline, by {@link Platform#nanoTime}. */
    long deadline() {
        return deadline;
    }

    /**
     * Returns the remaining time, but at least a millisecond, so that a last attempt is sent and fails with its own
     * reason.
     */
    long remainingNanos() {
        return Math.max(1_000_000L, deadline - platform.nanoTime());
    }

    long atMost(long nanos) {
        return Math.min(nanos, remainingNanos());
    }

    /** Records that the application's function, called at this {@link Platform#nanoTime}, has returned. */
    void onFunctionReturned(long calledAt) {
        if (!called) {
            called = true;
            deadline += platform.nanoTime() - calledAt;
        }
    }

    /** Records that a write is about to be sent. */
    void onWriteSent() {
        sentAt = platform.nanoTime();
    }

    /** Records that the write was not applied because the key had changed. */
    void onConflict() {
        slowestWriteNanos = Math.max(slowestWriteNanos, platform.nanoTime() - sentAt);
    }

    /** Returns true if there is enough time to send another write now. */
    boolean hasTimeForWrite() {
        return deadline - platform.nanoTime() > SAFETY_FACTOR * slowestWriteNanos;
    }

    /** Returns true if the update should retry after this failure, once {@link #nextBackoff} has passed. */
    boolean mayRetry(WhorlException failure, RequestDispatcher requests) {
        return TransientFailures.isTransient(failure, requests)
                && failure.outcome() == Outcome.NOT_APPLIED
                && deadline - platform.nanoTime() > backoffNanos;
    }

    /**
     * Returns the delay after which a key with siblings is read again, or empty if the siblings are there to stay. A write
     * that removes one of them may be in flight, so the key is read at least twice, and again while the siblings are new.
     *
     * @param ageMillis the time since the newest sibling was written
     */
    OptionalLong onSiblings(long ageMillis) {
        long now = platform.nanoTime();
        if (siblingDelayNanos == 0) {
            siblingsAwaitedUntil = now + Math.min(UpdateFences.MAX_FENCE_NANOS, remainingNanos() / 2);
        } else if (now - siblingsAwaitedUntil >= 0
                || TimeUnit.MILLISECONDS.toNanos(ageMillis) >= UpdateFences.MAX_FENCE_NANOS) {
            return OptionalLong.empty();
        }
        siblingDelayNanos = Backoff.POLL.nextDelay(siblingDelayNanos);
        return OptionalLong.of(siblingDelayNanos);
    }

    /** Records that a read has found at most one value. */
    void onNoSiblings() {
        siblingDelayNanos = 0;
    }

    /** Returns true if an earlier attempt has failed. */
    boolean isRetrying() {
        return backoffNanos > BACKOFF.minNanos();
    }

    /** Returns the backoff in nanoseconds, and doubles it for the next call. */
    long nextBackoff() {
        long current = backoffNanos;
        backoffNanos = BACKOFF.nextDelay(backoffNanos);
        return current;
    }
}
