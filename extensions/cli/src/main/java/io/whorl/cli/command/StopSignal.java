package io.whorl.cli.command;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Turns SIGTERM, SIGINT and SIGHUP into a request that the command's own thread carries out. With a shutdown hook instead, a
 * process that has ended in order would exit with 143, which supervisors report as a failure.
 *
 * <p>A second SIGTERM or SIGINT ends the process at once. SIGHUP never does, because a terminal that closes can send it
 * twice, and systemd can send it right after SIGTERM. Under {@code nohup}, the JVM leaves SIGHUP ignored.
 *
 * <p>The JDK's only API for signals is {@code sun.misc.Signal}, in the module {@code jdk.unsupported}. It is called by
 * reflection, because javac's warning about it cannot be suppressed.
 */
public final class StopSignal implements AutoCloseable {
    private static final List<String> TERMINATING = List.of("TERM", "INT");
    private static final String HANGUP = "HUP";

    private final CompletableFuture<Void> received = new CompletableFuture<>();
    private final Map<String, Object> previousHandlers = new HashMap<>();

    /** The signals that end the process at once if they follow SIGTERM or SIGINT. */
    private final List<String> forcing;

    private Thread starting;

    private StopSignal(List<String> forcing) {
        this.forcing = forcing;
    }

    /** Handles the signals until it is closed. */
    public static StopSignal install() {
        return install(TERMINATING);
    }

    /** Like {@link #install()}, for a process that loses data if it ends at once. A supervisor may repeat SIGTERM. */
    public static StopSignal installIgnoringRepeatedTerm() {
        return install(List.of("INT"));
    }

    private static StopSignal install(List<String> forcing) {
        StopSignal signal = new StopSignal(forcing);
        signal.replaceHandlers();
        return signal;
    }

    private synchronized void replaceHandlers() {
        try {
            for (String name : TERMINATING) {
                previousHandlers.put(name, handle(name, handler("onTerminating")));
            }
            // Windows has no SIGHUP.
            if (!System.getProperty("os.name").startsWith("Windows")) {
                previousHandlers.put(HANGUP, handle(HANGUP, handler("requestStop")));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "this Java runtime does not allow handling SIGTERM, so the command could not end in order; use one"
                            + " with the module jdk.unsupported, and without the option -Xrs",
                    e);
        }
    }

    /** Returns a signal handler that calls the method of this object with the given name. */
    private Object handler(String method) throws ReflectiveOperationException {
        MethodHandle callback = MethodHandles.lookup().bind(this, method, MethodType.methodType(void.class));
        return MethodHandleProxies.asInterfaceInstance(
                Class.forName("sun.misc.SignalHandler"), MethodHandles.dropArguments(callback, 0, Object.class));
    }

    /** Installs a handler, and returns the previous one. */
    private static Object handle(String name, Object handler) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        return signal.getMethod("handle", signal, Class.forName("sun.misc.SignalHandler"))
                .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
    }

    private synchronized void onTerminating() {
        forcing.forEach(this::restoreHandler);
        requestStop();
    }

    private synchronized void requestStop() {
        if (received.complete(null) && starting != null) {
            starting.interrupt();
        }
    }

    /**
     * Runs a step that may block for long, and that releases its resources if it is interrupted.
     *
     * @return the step's result, or empty if a signal has cut it short
     */
    public <T> Optional<T> interrupting(Supplier<T> step) {
        synchronized (this) {
            if (isReceived()) {
                return Optional.empty();
            }
            starting = Thread.currentThread();
        }
        try {
            return Optional.of(step.get());
        } catch (RuntimeException e) {
            if (isReceived()) {
                return Optional.empty();
            }
            throw e;
        } finally {
            synchronized (this) {
                starting = null;
                // An interrupt that came too late for the step must not disturb the orderly close.
                Thread.interrupted();
            }
        }
    }

    public boolean isReceived() {
        return received.isDone();
    }

    /** Blocks until a signal arrives. */
    public void await() {
        received.join();
    }

    /** Blocks until a signal arrives or the stage completes. */
    public void awaitOr(CompletionStage<?> other) {
        CompletableFuture.anyOf(received, other.toCompletableFuture()).join();
    }

    /** Restores the previous handlers. */
    @Override
    public synchronized void close() {
        List.copyOf(previousHandlers.keySet()).forEach(this::restoreHandler);
    }

    private void restoreHandler(String name) {
        try {
            if (previousHandlers.containsKey(name)) {
                handle(name, previousHandlers.remove(name));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot restore the signal handlers", e);
        }
    }
}
