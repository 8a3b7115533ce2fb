package io.whorl.internal.platform;

import java.util.concurrent.Executor;

/**
 * Threads that run the tasks of an unbounded queue. The methods behave like those of
 * {@link java.util.concurrent.ThreadPoolExecutor}.
 */
public interface WorkerPool extends Executor {
    /** Returns the number of tasks that have not started. */
    int queued();

    /** Rejects new tasks. The threads end once the queued tasks have run. */
    void shutdown();

    boolean isShutdown();

    boolean isTerminated();
}
