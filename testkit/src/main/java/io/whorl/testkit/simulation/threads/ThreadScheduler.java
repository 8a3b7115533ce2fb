package io.whorl.testkit.simulation.threads;

import io.whorl.testkit.simulation.world.Kernel;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the event queue of one simulation, and gives its threads their turns. The event loop has a thread of its own, so
 * that the calling thread is free to notice when the simulation is stuck.
 */
public final class ThreadScheduler {
    /** How long the teardown waits for a thread. One that takes longer is a daemon, and is left behind. */
    private static final long UNWIND_MILLIS = 5_000;

    private final Kernel kernel;
    private final BiConsumer<Thread, Throwable> onUncaught;
    private final Queue<SimulatedThread> threads = new ConcurrentLinkedQueue<>();
    /** The threads that wait on each monitor. Never iterated. */
    private final Map<Object, List<SimulatedThread>> monitorWaiters = new IdentityHashMap<>();

    private final AtomicReference<ForeignCall> firstForeignCall = new AtomicReference<>();

    /** The thread that has called {@link #run}. */
    private Thread runner;

    private Thread loop;
    /** The only thread that may use the handles of other processes; null if all may. */
    private Thread director;

    private volatile SimulatedThread running;
    private volatile long turns;
    private volatile boolean ended;

    /** A call from a thread that does not belong to the simulation. */
    private record ForeignCall(Thread thread, IllegalStateException rejection) {}

    /** @param onUncaught receives whatever a thread or an event throws; the event loop ends after an event has thrown */
    public ThreadScheduler(Kernel kernel, BiConsumer<Thread, Throwable> onUncaught) {
        this.kernel = kernel;
        this.onUncaught = onUncaught;
    }

    /**
     * Runs events until the condition holds or the simulated time is up, and then ends all threads.
     *
     * @param beforeTeardown runs after the last event, before any thread is ended. It receives the description of a
     *     thread that waited outside the simulator or never waited, if there was one
     * @throws IllegalStateException if the calling thread is interrupted
     */
    public void run(BooleanSupplier isDone, long deadline, Consumer<Optional<String>> beforeTeardown) {
        runner = Thread.currentThread();
        BooleanSupplier isOver = () -> ended || firstForeignCall.get() != null || isDone.getAsBoolean();
        loop = new Thread(() -> kernel.runUntil(isOver, deadline), "simulation-events");
        loop.setDaemon(true);
        loop.setUncaughtExceptionHandler(onUncaught::accept);
        loop.start();
        try {
            Optional<String> stuck = new Watchdog(loop, () -> running, () -> turns).awaitEnd();
            stopLoop();
            ForeignCall foreign = firstForeignCall.get();
            if (foreign != null) {
                onUncaught.accept(foreign.thread(), foreign.rejection());
            }
            beforeTeardown.accept(stuck);
            tearDown();
        } catch (InterruptedException e) {
            ended = true;
            LockSupport.unpark(loop);
            threads.forEach(SimulatedThread::unwind);
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the thread that runs the simulation was interrupted", e);
        }
    }

    private void stopLoop() throws InterruptedException {
        ended = true;
        LockSupport.unpark(loop);
        loop.join(UNWIND_MILLIS);
    }

    /** Ends the threads one by one, because their {@code finally} blocks use objects that are not thread-safe. */
    private void tearDown() throws InterruptedException {
        SimulatedThread stuck = running;
        if (stuck != null) {
            stuck.unwind();
            stuck.interruptNow();
        }
        for (SimulatedThread thread : threads) {
            if (thread != stuck) {
                thread.unwind();
                thread.join(UNWIND_MILLIS);
            }
        }
    }

    /**
     * From now on, every thread but the calling one fails if it uses a handle of another process. A thread from outside
     * the simulation fails if it uses any handle.
     */
    public void isolateProcesses() {
        director = Thread.currentThread();
        kernel.setThreadCheck(this::rejectForeignThread);
    }

    /** Also fails the run, because an executor hides what its tasks throw. */
    private void rejectForeignThread() {
        Thread thread = Thread.currentThread();
        if (thread != loop && thread != runner && !(thread instanceof SimulatedThread)) {
            IllegalStateException rejection = new IllegalStateException("thread " + thread.getName()
                    + " is not a thread of the simulation, so it must not call Whorl; make the call from a caller, for"
                    + " example by giving the code Runnable::run as its executor");
            firstForeignCall.compareAndSet(null, new ForeignCall(thread, rejection));
            throw rejection;
        }
    }

    /** Returns true if the calling thread must stay within its own process. */
    boolean isIsolated() {
        return director != null && director != Thread.currentThread();
    }

    /** Records a thread that is about to start. Returns false if the simulation has ended. */
    boolean register(SimulatedThread thread) {
        return !ended && threads.add(thread);
    }

    /** Lets a thread run until it waits or ends. Called by an event. */
    void runTurn(SimulatedThread thread) {
        turns++;
        running = thread;
        thread.beginTurn();
        while (thread.hasTurn()) {
            if (ended) {
                return;
            }
            LockSupport.park(this);
        }
        if (thread.ended().isDone()) {
            // Otherwise the result of Thread.isAlive in the next turn would depend on real time.
            awaitTermination(thread);
            threads.remove(thread);
        }
        running = null;
    }

    private static void awaitTermination(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException("the event loop was interrupted", e);
        }
    }

    void onTurnEnded() {
        LockSupport.unpark(loop);
    }

    void onUncaught(SimulatedThread thread, Throwable thrown) {
        onUncaught.accept(thread, thrown);
    }

    /** Suspends the calling thread, which holds the monitor, until it is notified or the time is up. */
    void waitOn(Object monitor, long nanos) {
        SimulatedThread thread = SimulatedThread.current();
        List<SimulatedThread> waiters = monitorWaiters.computeIfAbsent(monitor, first -> new ArrayList<>());
        waiters.add(thread);
        thread.suspend(monitor, nanos);
        waiters.remove(thread);
        if (waiters.isEmpty()) {
            monitorWaiters.remove(monitor);
        }
    }

    void notifyAllOn(Object monitor) {
        monitorWaiters.getOrDefault(monitor, List.of()).forEach(SimulatedThread::wake);
    }
}
