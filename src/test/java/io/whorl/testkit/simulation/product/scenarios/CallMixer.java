package io.whorl.testkit.simulation.product.scenarios;

import io.whorl.api.Outcome;
import io.whorl.api.WhorlException;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.product.Caller;
import io.whorl.testkit.simulation.product.World;
import io.whorl.testkit.simulation.world.Kernel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Makes each call of a caller in a way that the seed chooses: blocking, asynchronous, or blocking on a thread that is
 * interrupted before or during the call.
 */
record CallMixer(World world, Caller caller) {
    private static final long MEAN_INTERRUPT_DELAY_NANOS = 3 * Kernel.MILLI;

    /** Makes a call in one of its two forms, and returns its result or throws its exception. */
    <T> T call(Supplier<T> blocking, Supplier<CompletableFuture<T>> async) {
        int choice = caller.random().below(100);
        if (choice < 2) {
            return interruptedBefore(blocking);
        } else if (choice < 7) {
            return interruptedDuring(blocking);
        }
        return choice < 55 ? blocking.get() : join(async.get());
    }

    /** Like {@link #call}, for a call without a result. */
    void run(Runnable blocking, Supplier<CompletableFuture<Void>> async) {
        call(
                () -> {
                    blocking.run();
                    return null;
                },
                async);
    }

    private <T> T join(CompletableFuture<T> future) {
        try {
            return caller.platform().join(future);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private <T> T interruptedBefore(Supplier<T> call) {
        Thread.currentThread().interrupt();
        try {
            T result = call.get();
            report("a call on an interrupted thread succeeded");
            return result;
        } catch (WhorlException e) {
            if (e.outcome() != Outcome.NOT_APPLIED) {
                report("a call on an interrupted thread sent nothing, but its outcome is unknown: " + e);
            }
            throw e;
        } finally {
            if (!Thread.interrupted()) {
                report("a call cleared the interrupt flag of its thread");
            }
        }
    }

    private <T> T interruptedDuring(Supplier<T> call) {
        Thread thread = Thread.currentThread();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        long delay = 1 + caller.random().exponential(MEAN_INTERRUPT_DELAY_NANOS);
        world.spawn(caller.platform(), "interrupter", () -> {
            caller.platform().sleep(delay);
            if (!ended.isDone()) {
                thread.interrupt();
            }
        });
        try {
            return call.get();
        } finally {
            ended.complete(null);
            Thread.interrupted();
        }
    }

    private void report(String problem) {
        world.violations().add(Checker.FALSE_OUTCOME, problem);
    }
}
