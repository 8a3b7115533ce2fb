package io.whorl.core.spi;

/** Thrown when the storage engine fails. The effect of the operation is unknown unless the kind states otherwise. */
public final class StorageException extends RuntimeException {
    /** The advice for a node that cannot use its data directory. The node cannot know what the other members have. */
    public static final String REPLACE_NODE = "Keep the directory, because it may have the only copy of some data. If"
            + " the node does not replace itself when it starts, and other members have the data,"
            + " replace this node with a new one in another directory (replaces). If no member has the data, start with another directory, and restore a backup";

    private static final long serialVersionUID = 1L;

    /** The kind of failure, which determines how the node reacts. */
    public enum StorageErrorType {
        /** A read, write or sync has failed. The node stops. */
        IO,
        /** Stored bytes are corrupt. The affected replicas are quarantined. */
        CORRUPTION,
        /** The disk is full. Writes are rejected until there is space. */
        FULL,
        /**
         * The directory cannot be opened: it is in use, has a newer format, or is not a Whorl directory. The node does
         * not start.
         */
        UNUSABLE,
        /** The engine is already closed. */
        CLOSED
    }

    private final StorageErrorType kind;
    private final boolean repairable;

    public StorageException(StorageErrorType kind, String message) {
        this(kind, message, null);
    }

    public StorageException(StorageErrorType kind, String message, Throwable cause) {
        this(kind, message, cause, false);
    }

    private StorageException(StorageErrorType kind, String message, Throwable cause, boolean repairable) {
        super(message, cause);
        this.kind = kind;
        this.repairable = repairable;
    }

    /** Returns an exception of kind {@code CORRUPTION} that {@linkplain #isRepairable is repairable}. */
    public static StorageException repairable(String message, Throwable cause) {
        return new StorageException(StorageErrorType.CORRUPTION, message, cause, true);
    }

    /**
     * Returns true for corruption that may yet be removed, so that the entries around it become readable. A salvage that meets
     * it has to start again.
     */
    public boolean isRepairable() {
        return repairable;
    }

    /** Returns true if the only problem is a full disk. Nothing was applied in that case. */
    public boolean isFull() {
        return kind == StorageErrorType.FULL;
    }

    /** Returns the kind of failure. */
    public StorageErrorType kind() {
        return kind;
    }
}
