package io.whorl.spring;

import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Interrupts the thread that created it if the JVM begins to shut down before that thread closes it.
 *
 * <p>Spring's shutdown hook cannot close an application context while the context is still creating its beans. Without
 * the interrupt, SIGTERM and Ctrl+C would have no effect for as long as the node waits for its cluster. The hook
 * then keeps the JVM alive until the start has ended, because an ephemeral node first hands over what it has received.
 */
final class ShutdownInterrupter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownInterrupter.class);

    private final Thread startingThread = Thread.currentThread();
    private final Thread hook = new Thread(this::interruptAndWait, "whorl-cancel-start");
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private boolean interrupted;

    ShutdownInterrupter() {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            interrupt();
        }
    }

    private void interruptAndWait() {
        interrupt();
        closed.join();
    }

    private synchronized void interrupt() {
        if (!closed.isDone()) {
            LOG.info("The JVM is shutting down, so the application stops waiting for its Whorl cluster");
            interrupted = true;
            startingThread.interrupt();
        }
    }

    /** Removes the hook and clears its interrupt, so that Spring can destroy the other beans normally. */
    @Override
    public synchronized void close() {
        closed.complete(null);
        if (interrupted) {
            Thread.interrupted();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            LOG.trace("A shutdown hook cannot be removed during the shutdown", shuttingDown);
        }
    }
}
