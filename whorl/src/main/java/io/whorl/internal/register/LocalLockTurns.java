package io.whorl.internal.register;

import io.whorl.api.Outcome;
import io.whorl.api.RequestInterruptedException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Orders the threads of one node or client that wait for the same lock. Only the first of them polls the lock and
 * stands in its {@link LockQueue}, so any number of waiting threads costs as much as one. Thread-safe.
 */
final class LocalLockTurns {
    private final Map<LockName, WaitingThreads> waiting = new ConcurrentHashMap<>();

    /** Identifies a lock by the number of its bucket and its name. */
    record LockName(long bucket, String key) {}

    /** {@code count} includes the thread that has the turn. */
    private record WaitingThreads(Semaphore turn, int count) {}

    /**
     * Waits until the calling thread comes first. If the result is true, the caller must call {@link #leave}.
     *
     * @return false if the time ran out first
     * @throws RequestInterruptedException if the calling thread is interrupted
     */
    boolean enter(LockName lock, long timeoutNanos) {
        WaitingThreads threads = waiting.compute(
                lock,
                (name, old) -> old == null
                        ? new WaitingThreads(new Semaphore(1, true), 1)
                        : new WaitingThreads(old.turn(), old.count() + 1));
        boolean isFirst = false;
        try {
            isFirst = threads.turn().tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS);
            return isFirst;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestInterruptedException(
                    Outcome.NOT_APPLIED, "waiting for a lock: the calling thread was interrupted");
        } finally {
            if (!isFirst) {
                forget(lock);
            }
        }
    }

    /** Passes the turn to the next thread. */
    void leave(LockName lock) {
        waiting.get(lock).turn().release();
        forget(lock);
    }

    private void forget(LockName lock) {
        waiting.computeIfPresent(
                lock, (name, old) -> old.count() == 1 ? null : new WaitingThreads(old.turn(), old.count() - 1));
    }
}
