package io.whorl.internal.request;

import io.whorl.core.coordinate.RequestFailures;
import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.meter.MemoryAccount;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.platform.WorkerPool;
import java.util.Arrays;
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
 * grows while its threads are blocked. A read's result is charged to the {@link MemoryAccount} until its callback returns.
 */
public final class CallbackExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);
    private static final int MAX_THREADS = 4;
    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_SECONDS = 10;
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Platform platform;
    private final MemoryAccount memory;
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

    /** Creates the executor of a client, with a new account. */
    public CallbackExecutor(
            Platform platform,
            Optional<Executor> applicationExecutor,
            ThreadFactory threads,
            long timeoutNanos,
            BiConsumer<Long, Runnable> timer,
            Executor afterTask) {
        this(
                platform,
                new MemoryAccount(platform.maxHeapBytes()),
                applicationExecutor,
                threads,
                timeoutNanos,
                timer,
                afterTask);
    }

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
            MemoryAccount memory,
            Optional<Executor> applicationExecutor,
            ThreadFactory threads,
            long timeoutNanos,
            BiConsumer<Long, Runnable> timer,
            Executor afterTask) {
        this.platform = platform;
        this.memory = memory;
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

    /** Returns the account of the node or client. */
    public MemoryAccount memory() {
        return memory;
    }

    /**
     * Returns a callback that invokes the given one on the executor. If there is no memory for the result of a read to
     * wait in, the request fails as overloaded instead.
     */
    public <T> Callback<T> on(Callback<T> callback) {
        return new QueuedOutcome<>(callback);
    }

    /**
     * Fails an asynchronous read of several requests early if its result would be discarded anyway. Many such reads would otherwise
     * fill the heap before the first one completes.
     *
     * @param heldBytes the size of the values that the read has collected
     * @return true if the read has failed
     */
    public boolean failIfResultsAreFull(Callback<?> read, long heldBytes) {
        boolean fails = heldBytes > 0 && !read.isAwaited() && !memory.results.admits(0);
        if (fails) {
            read.onFailure(RequestFailures.noMemory(memory.results));
        }
        return fails;
    }

    private final class QueuedOutcome<T> implements Callback<T>, Runnable {
        private final Callback<T> callback;
        private T result;
        private Failure failure;

        /** What is charged for the values of the result. */
        private long heldBytes;

        QueuedOutcome(Callback<T> callback) {
            this.callback = callback;
        }

        @Override
        public void onValuesHeld(long bytes) {
            heldBytes += bytes;
            memory.results.charge(bytes);
        }

        @Override
        public void onSuccess(T value) {
            long bytes = releaseValues() + ResultSize.of(value);
            if (bytes == 0 || memory.results.admits(bytes)) {
                result = value;
                onValuesHeld(bytes);
                CallbackExecutor.this.run(this);
            } else {
                onFailure(RequestFailures.noMemory(memory.results));
            }
        }

        @Override
        public void onFailure(Failure cause) {
            releaseValues();
            failure = cause;
            CallbackExecutor.this.run(this);
        }

        private long releaseValues() {
            long bytes = heldBytes;
            if (bytes > 0) {
                heldBytes = 0;
                memory.results.release(bytes);
            }
            return bytes;
        }

        @Override
        public void run() {
            try {
                if (failure == null) {
                    callback.onSuccess(result);
                } else {
                    callback.onFailure(failure);
                }
            } finally {
                result = null; // queues and timers may refer to this object for a while
                releaseValues();
            }
        }
    }

    /** Returns true if the calling thread belongs to the pool, and so must not wait for the pool to terminate. */
    public boolean isOwnThread() {
        return ownThreads.contains(Thread.currentThread());
    }

    /**
     * Shuts down the node's own pool, after its queued callbacks have run. The application's executor is not shut down.
     * A callback that has called {@code System.exit} is not awaited: it waits for the shutdown hooks, and one of those
     * usually waits for this method.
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
                    if (isExiting(thread)) {
                        break;
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (!isOwnThread() && !pool.isTerminated() && deadline - platform.nanoTime() <= 0) {
            LOG.warn("callbacks of the application are still running {} s after the node was closed", CLOSE_SECONDS);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isExiting(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }
}
