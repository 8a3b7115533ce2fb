package io.whorl.internal.feed;

import io.whorl.internal.platform.Platform;

/**
 * A reentrant lock whose waiters wait through the {@link Platform}. Unlike the owner of a monitor, its owner may therefore
 * wait for the cluster, or run the application's code.
 */
public final class PlatformLock {
    private final Platform platform;

    // Guarded by this object's monitor.
    private Thread owner;
    private int holds;

    public PlatformLock(Platform platform) {
        this.platform = platform;
    }

    /** Takes the lock. An interrupt does not end the wait, and stays set. */
    public void lock() {
        boolean interrupted = false;
        for (boolean taken = false; !taken; ) {
            try {
                taken = tryLock(Platform.FOREVER);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes the lock, or returns false if the time is up first. */
    public synchronized boolean tryLock(long nanos) throws InterruptedException {
        Thread caller = Thread.currentThread();
        long start = platform.nanoTime();
        while (owner != null && owner != caller) {
            long left = nanos == Platform.FOREVER ? nanos : nanos - (platform.nanoTime() - start);
            if (left <= 0) {
                return false;
            }
            platform.waitOn(this, left);
        }
        owner = caller;
        holds++;
        return true;
    }

    public synchronized void unlock() {
        if (--holds == 0) {
            owner = null;
            platform.notifyAllOn(this);
        }
    }
}
