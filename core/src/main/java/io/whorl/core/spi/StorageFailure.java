package io.whorl.core.spi;

import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.spi.StorageException.StorageErrorType;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A storage failure that a node survives. This class is the one place that decides which failures those are.
 *
 * <ul>
 *   <li><b>The disk is full.</b> Nothing was written. The step is rejected or retried later, and reads continue.
 *   <li><b>Stored bytes are corrupt.</b> Only the class that owns the bytes handles this. It salvages what it can, or
 *       quarantines the data and throws {@link QuarantinedException}.
 *   <li><b>The data is quarantined.</b> The step is rejected, and the data is rebuilt from other nodes.
 * </ul>
 *
 * <p>Any other failure, such as an I/O error, leaves the contents of the disk unknown. The methods of this class let it
 * propagate to the lane, which stops the node.
 *
 * <p>A caller names the failures that it can handle by its choice of method, and all others propagate:
 *
 * <pre>{@code
 * if (!StorageFailure.runUnlessFull(() -> store.keep(state))) {
 *     retryLater();
 * }
 * }</pre>
 */
public final class StorageFailure {
    private final RuntimeException cause;

    private StorageFailure(RuntimeException cause) {
        this.cause = cause;
    }

    // ---- classification

    /**
     * Classifies an exception that a step threw, for callers that catch it themselves to avoid allocating a lambda.
     *
     * @throws RuntimeException the given exception, unless the disk is full or the data is quarantined
     */
    public static StorageFailure of(RuntimeException exception) {
        if (exception instanceof QuarantinedException || isDiskFull(exception)) {
            return new StorageFailure(exception);
        }
        throw exception;
    }

    /** Returns true if the exception reports that nothing was written because the disk is full. */
    public static boolean isDiskFull(RuntimeException exception) {
        return exception instanceof StorageException failure && failure.isFull();
    }

    /** Returns true if the exception reports that the engine found corrupt bytes. */
    public static boolean isCorruption(RuntimeException exception) {
        return exception instanceof StorageException failure && failure.kind() == StorageErrorType.CORRUPTION;
    }

    // ---- a full disk or quarantined data

    /**
     * Runs the step and returns true. If the disk is full or the data is quarantined, calls the handler and returns
     * false.
     */
    public static boolean run(Runnable step, Consumer<StorageFailure> handler) {
        try {
            step.run();
            return true;
        } catch (QuarantinedException | StorageException e) {
            handler.accept(of(e));
            return false;
        }
    }

    // ---- a full disk

    /** Runs the step and returns true, or returns false if the disk is full. */
    public static boolean runUnlessFull(Runnable step) {
        return runUnlessFull(step, failure -> {});
    }

    /** Runs the step and returns true. If the disk is full, calls the handler and returns false. */
    public static boolean runUnlessFull(Runnable step, Consumer<StorageFailure> handler) {
        try {
            step.run();
            return true;
        } catch (StorageException e) {
            handler.accept(of(e));
            return false;
        }
    }

    /** Returns the result of the step, or that of the fallback if the disk is full. */
    public static <T> T getUnlessFull(Supplier<T> step, Function<StorageFailure, T> fallback) {
        try {
            return step.get();
        } catch (StorageException e) {
            return fallback.apply(of(e));
        }
    }

    // ---- quarantined data

    /** Runs the step and returns true, or returns false if the data is quarantined. */
    public static boolean runUnlessQuarantined(Runnable step) {
        return runUnlessQuarantined(step, failure -> {});
    }

    /** Runs the step and returns true. If the data is quarantined, calls the handler and returns false. */
    public static boolean runUnlessQuarantined(Runnable step, Consumer<StorageFailure> handler) {
        try {
            step.run();
            return true;
        } catch (QuarantinedException e) {
            handler.accept(of(e));
            return false;
        }
    }

    /** Returns the result of the step, or that of the fallback if the data is quarantined. */
    public static <T> T getUnlessQuarantined(Supplier<T> step, Function<StorageFailure, T> fallback) {
        try {
            return step.get();
        } catch (QuarantinedException e) {
            return fallback.apply(of(e));
        }
    }

    // ---- corrupt bytes

    /** Runs the step and returns true. If the engine finds corrupt bytes, calls the handler and returns false. */
    public static boolean runUnlessCorrupt(Runnable step, Consumer<StorageException> handler) {
        try {
            step.run();
            return true;
        } catch (StorageException e) {
            handler.accept(requireCorruption(e));
            return false;
        }
    }

    /** Returns the result of the step, or that of the fallback if the engine finds corrupt bytes. */
    public static <T> T getUnlessCorrupt(Supplier<T> step, Function<StorageException, T> fallback) {
        try {
            return step.get();
        } catch (StorageException e) {
            return fallback.apply(requireCorruption(e));
        }
    }

    /** Returns the exception if it reports corrupt bytes, and throws it otherwise. */
    public static StorageException requireCorruption(StorageException exception) {
        if (!isCorruption(exception)) {
            throw exception;
        }
        return exception;
    }

    // ---- one failure

    /** Returns true if the data is quarantined, and false if the disk is full. */
    public boolean isQuarantine() {
        return cause instanceof QuarantinedException;
    }

    /** Returns the reason with which a node rejects a request that caused this failure. */
    public RejectionReason rejectionReason() {
        return isQuarantine() ? RejectionReason.IN_DOUBT : RejectionReason.STORAGE_FULL;
    }

    /** Returns the message of the exception. */
    public String message() {
        return cause.getMessage();
    }

    /** Returns the exception, for logging or rethrowing. */
    public RuntimeException cause() {
        return cause;
    }
}
