package io.whorl.backup;

/**
 * Thrown if a backup, restore, export, import or mirror cannot proceed, for example because a directory is unsuitable or a
 * backup is damaged or unfinished. The message says what to do.
 */
public final class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BackupException(String message) {
        super(message);
    }

    BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
