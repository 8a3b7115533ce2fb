package io.whorl.api;

/**
 * Thrown when a write is rejected because the disk has too little free space, or because a node without a data
 * directory has reached the limit of its data in memory. The write was not applied. Reads continue
 * to work, and writes resume once space is available.
 */
public final class StorageFullException extends WhorlException {
    private static final long serialVersionUID = 1L;

    public StorageFullException(String message) {
        super(Outcome.NOT_APPLIED, message, null);
    }
}
