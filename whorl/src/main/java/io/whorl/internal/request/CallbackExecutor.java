package io.whorl.internal.request;

import io.whorl.core.message.Callback;
import io.whorl.core.message.Failure;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.platform.WorkerPool;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's callbacks, either on the application's executor or on a small pool of the node's own. The pool
 * grows while its threads are blocked.
 */
public final class CallbackExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);
    private static final int MAX_THREADS = 4;
    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_SECONDS = 10;
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Platform platform;
    private final int poolSize;
    private final Set<Thread> ownThreads;
    private final Optional<WorkerPool> ownPool;
    private final Executor executor;
    private final ThreadFactory threads;
    private final CallbackWatchdog watchdog;
    private final Executor afterTask;
    private final Runnable wake = this::wake;

    /** The number of callbacks for which no pool thread has been woken yet. */
    private final AtomicInteger pendingWakeups = new AtomicInteger();

    /**
     * @param applicationExecutor the application's executor; empty for a pool whose threads exit when idle
     * @param threads creates the pool's threads
     * @param timeoutNanos the request timeout. If the application's executor neither starts a callback nor finishes any
     *     other within this time, the callback gets its own thread, so that every request completes
     * @param timer runs a task after a delay in nanoseconds
     * @param afterTask {@link io.whorl.internal.lane.LaneGroup#afterTask}, so that the pool is woken only once for all
     *     requests that one task completes
     */
    public CallbackExecutor(
            Platform platform,
            Optional<Executor> applicationExecutor,
            ThreadFactory threads,
            long timeoutNanos,
            BiConsumer<Long, Runnable> timer,
            Executor afterTask) {
        this.platform = platform;
        this.poolSize = Math.min(MAX_THREADS, Math.max(2, platform.availableProcessors()));
        this.ownThreads = platform.newConcurrentSet();
        this.afterTask = afterTask;
        this.threads = threads;
        this.ownPool = applicationExecutor.isPresent() ? Optional.empty() : Optional.of(pool());
        this.executor = applicationExecutor.orElseGet(ownPool::get);
        this.watchdog = new CallbackWatchdog(
                platform,
                this::poolThread,
                applicationExecutor.isPresent() ? timeoutNanos : STALL_TIMEOUT_NANOS,
                timer);
    }

    private WorkerPool pool() {
        return platform.newPool(poolSize, TimeUnit.SECONDS.toNanos(IDLE_SECONDS), this::poolThread);
    }

    private Thread poolThread(Runnable work) {
        ownThreads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        Thread thread = threads.newThread(work);
        ownThreads.add(thread);
        return thread;
    }

    /**
     * Runs application code. If the application's executor rejects the task, a thread is started for it, so that every
     * future completes, and none completes on a lane.
     */
    public void run(Runnable task) {
        if (ownPool.isEmpty()) {
            execute(watchdog.watched(task));
            return;
        }
        watchdog.add(task);
        pendingWakeups.incrementAndGet();
        afterTask.execute(wake);
    }

    /**
     * Wakes one thread per new callback, up to the size of the pool, so that a callback that blocks does not delay the
     * next.
     */
    private void wake() {
        WorkerPool pool = ownPool.orElseThrow();
        int added = pendingWakeups.getAndSet(0);
        // A drain task that has not started yet will find the new callbacks too.
        int capacity = poolSize - (pool.isShutdown() ? 0 : pool.queued());
        for (int remaining = Math.min(added, capacity); remaining > 0; remaining--) {
            execute(watchdog::drain);
        }
    }

    private void execute(Runnable watched) {
        try {
            executor.execute(watched);
        } catch (Exception e) {
            if (ownPool.isEmpty()) {
                LOG.warn("the callback executor rejected a callback; starting a thread for it: {}", e.toString());
            }
            threads.newThread(watched).start();
        }
    }

    /** Returns a callback that invokes the given one on the executor. */
    public <T> Callback<T> on(Callback<T> callback) {
        return new Callback<>() {
            @Override
            public void onSuccess(T result) {
                run(() -> callback.onSuccess(result));
            }

            @Override
            public void onFailure(Failure failure) {
                run(() -> callback.onFailure(failure));
            }
        };
    }

    /** Returns true if the calling thread belongs to the pool, and so must not wait for the pool to terminate. */
    public boolean isOwnThread() {
        return ownThreads.contains(Thread.currentThread());
    }

    /**
     * Shuts down the node's own pool, after its queued callbacks have run. The application's executor is not shut down.
     */
    public void close() {
        if (ownPool.isEmpty()) {
            return;
        }
        WorkerPool pool = ownPool.get();
        pool.shutdown();
        boolean interrupted = false;
        long deadline = platform.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS);
        for (Thread thread : ownThreads) {
            while (!isOwnThread() && thread.isAlive() && deadline - platform.nanoTime() > 0) {
                try {
                    watchdog.check(); // The timer has stopped with the node.
                    platform.join(thread, STALL_TIMEOUT_NANOS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (!isOwnThread() && !pool.isTerminated()) {
            LOG.warn("callbacks of the application are still running {} s after the node was closed", CLOSE_SECONDS);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
