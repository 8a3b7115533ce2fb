package io.whorl.api;

import java.time.Duration;

/**
 * Locks that one process of the cluster holds at a time: leader election, jobs that must run once. Open them with {@code Whorl.locks}. Safe for
 * use by many threads, each of which competes for itself.
 *
 * <p>A lock is a {@linkplain Registers register} that its owner renews. If the owner dies, the lock becomes free one lease after the last
 * renewal, whether or not a caller is waiting for it. Locks are not reentrant. Closing a node or client releases its locks.
 */
public interface Locks {

    /** The name of the bucket that holds them. */
    String name();

    /**
     * Takes a lock, waiting for it if it is taken. A call that throws releases whatever it may have acquired.
     *
     * @param key which lock
     * @param lease how long it stays taken after its holder was last heard of: from 100 milliseconds to a day. The holder renews it every third of that
     * @param wait how long to wait for it, also while too few nodes answer; zero to try once
     * @throws LockHeldException if the lock was taken all the time, by this process or another
     * @throws RequestInterruptedException if the calling thread is interrupted
     * @throws IllegalArgumentException if a time is out of its bounds
     * @throws WhorlException as the methods of {@link Registers} do; for nodes that do not answer, only at the end of the wait
     */
    Lock acquire(String key, Duration lease, Duration wait);
}
