package io.whorl.testkit.simulation.threads;

import io.whorl.core.spi.Lane;
import io.whorl.internal.platform.TimerWorker;
import io.whorl.internal.platform.WorkerPool;
import io.whorl.testkit.simulation.world.SimulatedProcess;
import java.util.concurrent.atomic.AtomicBoolean;

/** A worker whose timers are events. A task that is due is passed to a pool of one thread. */
final class SimulatedTimerWorker implements TimerWorker {
    private final SimulatedProcess process;
    private final WorkerPool thread;

    SimulatedTimerWorker(SimulatedProcess process, WorkerPool thread) {
        this.process = process;
        this.thread = thread;
    }

    @Override
    public Lane.Timer schedule(long delayNanos, Runnable task) {
        AtomicBoolean cancelled = new AtomicBoolean();
        Runnable onDue = () -> {
            if (!cancelled.get() && !thread.isShutdown()) {
                thread.execute(() -> {
                    if (!cancelled.get()) {
                        task.run();
                    }
                });
            }
        };
        if (delayNanos <= 0) {
            // Not as an event, because events of the same instant run in random order.
            onDue.run();
        } else {
            process.after(process.realNanos(delayNanos), onDue);
        }
        return () -> cancelled.set(true);
    }

    @Override
    public void shutdown() {
        thread.shutdown();
    }

    @Override
    public boolean isShutdown() {
        return thread.isShutdown();
    }
}
