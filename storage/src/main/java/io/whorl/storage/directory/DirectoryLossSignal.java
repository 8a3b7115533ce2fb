package io.whorl.storage.directory;

import io.whorl.core.spi.StorageException;
import java.util.function.Consumer;

/**
 * Records that an engine's files have been lost, which the engine's own reads and writes would not detect. Holds the
 * failure with which later writes are rejected, and notifies a listener of it.
 */
public final class DirectoryLossSignal {
    private volatile StorageException failure;
    private Consumer<StorageException> listener = failure -> {};

    /** Returns the failure, or null if no loss has been reported. */
    public StorageException failure() {
        return failure;
    }

    /** Reports the loss and notifies the listener. Only the first report has an effect. */
    public void report(StorageException reason) {
        Consumer<StorageException> currentListener;
        synchronized (this) {
            if (failure != null) {
                return;
            }
            failure = reason;
            currentListener = listener;
        }
        currentListener.accept(reason);
    }

    /** Sets the listener, and notifies it immediately if a loss has already been reported. */
    public void setListener(Consumer<StorageException> newListener) {
        StorageException reason;
        synchronized (this) {
            listener = newListener;
            reason = failure;
        }
        if (reason != null) {
            newListener.accept(reason);
        }
    }
}
