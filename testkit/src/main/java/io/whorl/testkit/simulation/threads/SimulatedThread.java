package io.whorl.testkit.simulation.threads;

import io.whorl.testkit.simulation.world.Kernel;
import io.whorl.testkit.simulation.world.SimulatedProcess;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * A real thread that runs only during its turns. The event loop starts a turn and waits until it ends, so at most one
 * thread of a simulation runs at a time, and it sees the effects of all earlier turns and events.
 *
 * <p>A thread of a process that has ended gets no more turns. As in a real crash, its {@code finally} blocks do not run
 * until the simulation is {@linkplain #unwind torn down}.
 */
final class SimulatedThread extends Thread {
    private static final long MAX_WAKEUP_NANOS = 50 * Kernel.MICRO;
    /** A longer wait has no timer, whose time could overflow. */
    private static final long MAX_TIMED_WAIT_NANOS = Long.MAX_VALUE / 4;

    private final ThreadScheduler scheduler;
    private final SimulatedPlatform platform;
    private final SimulatedProcess process;
    private final SplitMixRandom random;
    private final Runnable task;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile boolean hasTurn;
    private volatile boolean awaitsTurn = true;
    private volatile boolean unwinding;
    /** The monitor that the thread has released for its current wait, or null. */
    private volatile Object releasedMonitor;

    /** Identifies the current wait, so that the timer or wakeup of an earlier one has no effect. */
    private long waitNumber;

    private boolean waiting;
    private boolean permit;
    /** An interrupt that is delivered with the next turn. The real flag would end the real wait for that turn. */
    private boolean pendingInterrupt;

    /** Thrown by every wait once the simulation is over, so that the thread ends. */
    static final class SimulationEnded extends Error {
        private static final long serialVersionUID = 1L;

        SimulationEnded() {
            super("the simulation has ended", null, false, false);
        }
    }

    SimulatedThread(
            ThreadScheduler scheduler,
            SimulatedPlatform platform,
            SimulatedProcess process,
            SplitMixRandom random,
            Runnable task) {
        super("simulated");
        this.scheduler = scheduler;
        this.platform = platform;
        this.process = process;
        this.random = random;
        this.task = task;
        setDaemon(true);
    }

    /** Returns the calling thread, which is about to wait. */
    static SimulatedThread current() {
        if (Thread.currentThread() instanceof SimulatedThread simulated) {
            return simulated;
        }
        throw new IllegalStateException("thread " + Thread.currentThread().getName()
                + " is not a thread of a simulation, so it cannot wait in simulated time; make the call from a caller");
    }

    SimulatedPlatform platform() {
        return platform;
    }

    /** Completes during the thread's last turn. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Returns true if the thread is waiting for its turn, as opposed to running or waiting for something else. */
    boolean awaitsTurn() {
        return awaitsTurn;
    }

    boolean hasTurn() {
        return hasTurn;
    }

    @Override
    public void start() {
        if (scheduler.register(this)) {
            super.start();
            waiting = true;
            wake();
        }
    }

    @Override
    public void run() {
        try {
            awaitTurn();
            task.run();
        } catch (Throwable e) {
            if (!unwinding) {
                scheduler.onUncaught(this, e);
            }
        } finally {
            if (!unwinding) {
                ended.complete(null);
            }
            endTurn();
        }
    }

    @Override
    public void interrupt() {
        if (Thread.currentThread() == this) {
            super.interrupt();
        } else {
            pendingInterrupt = true;
            wake();
        }
    }

    /** Ends a wait that is not the simulator's. Called by the watchdog. */
    void interruptNow() {
        super.interrupt();
    }

    /** Ends the thread's current or next {@link #park}. */
    void unpark() {
        permit = true;
        wake();
    }

    /** Ends the current wait, if there is one. */
    void wake() {
        if (waiting) {
            giveTurnAfter(random.between(1, MAX_WAKEUP_NANOS));
        }
    }

    /** Waits for a permit, an interrupt or the timeout. */
    void park(long nanos) {
        if (!permit) {
            suspend(null, nanos);
        }
        permit = false;
    }

    /**
     * Ends the turn, and returns once the thread has been woken or the time is up.
     *
     * @param monitor a monitor that the thread holds and releases meanwhile, or null
     */
    void suspend(Object monitor, long nanos) {
        if (unwinding) {
            throw new SimulationEnded();
        }
        waiting = true;
        if (nanos < MAX_TIMED_WAIT_NANOS) {
            giveTurnAfter(process.realNanos(nanos));
        }
        releasedMonitor = monitor;
        endTurn();
        awaitTurn();
    }

    private void giveTurnAfter(long nanos) {
        long number = waitNumber;
        process.after(nanos, () -> {
            if (number == waitNumber) {
                waitNumber++;
                waiting = false;
                scheduler.runTurn(this);
            }
        });
    }

    /** Lets the thread run. Called by the event loop, which then waits until {@link #hasTurn} is false. */
    void beginTurn() {
        Object monitor = releasedMonitor;
        if (monitor == null) {
            hasTurn = true;
            LockSupport.unpark(this);
        } else {
            synchronized (monitor) {
                hasTurn = true;
                monitor.notifyAll();
            }
        }
    }

    /** Makes the thread's current and later waits throw. */
    void unwind() {
        unwinding = true;
        if (releasedMonitor == null) {
            LockSupport.unpark(this);
        } else {
            // Another thread may never release the monitor, so a notification could block.
            super.interrupt();
        }
    }

    private void endTurn() {
        awaitsTurn = true;
        hasTurn = false;
        scheduler.onTurnEnded();
    }

    private void awaitTurn() {
        boolean interrupted = false;
        while (!hasTurn && !unwinding) {
            interrupted |= Thread.interrupted();
            try {
                if (releasedMonitor == null) {
                    LockSupport.park(this);
                } else {
                    releasedMonitor.wait();
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        awaitsTurn = false;
        releasedMonitor = null;
        if (unwinding) {
            throw new SimulationEnded();
        }
        if (interrupted || pendingInterrupt) {
            pendingInterrupt = false;
            super.interrupt();
        }
    }
}
