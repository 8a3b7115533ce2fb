package io.whorl.internal.platform;

import io.whorl.core.spi.Lane;

/** One thread that runs tasks in the order in which they become due. Unlike the tasks of a lane, they may block. */
public interface TimerWorker {
    /** Runs a task after a delay. Does nothing once the worker has been shut down. */
    Lane.Timer schedule(long delayNanos, Runnable task);

    /** Drops the tasks that are not due yet. The thread ends once the others have run. */
    void shutdown();

    boolean isShutdown();
}
