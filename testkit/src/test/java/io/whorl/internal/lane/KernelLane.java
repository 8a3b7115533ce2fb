package io.whorl.internal.lane;

import io.whorl.core.spi.Lane;
import io.whorl.testkit.simulation.world.Kernel;
import java.util.concurrent.atomic.AtomicReference;

/** Stands for a simulated node's cluster lane, which runs on the same thread. */
public record KernelLane(Kernel kernel) implements Lane {
    @Override
    public boolean offer(Runnable task) {
        execute(task);
        return true;
    }

    @Override
    public void execute(Runnable task) {
        kernel.after(0, task);
    }

    @Override
    public Lane.Timer schedule(long delayNanos, Runnable task) {
        AtomicReference<Runnable> pending = new AtomicReference<>(task);
        kernel.after(delayNanos, () -> pending.get().run());
        return () -> pending.set(() -> {});
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public long nanoTime() {
        return kernel.now();
    }

    @Override
    public long wallMillis() {
        return kernel.now() / Kernel.MILLI;
    }
}
