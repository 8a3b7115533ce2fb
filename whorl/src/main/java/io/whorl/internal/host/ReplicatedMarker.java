package io.whorl.internal.host;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import io.whorl.storage.directory.SyncedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code REPLICATED}, which says that every write that the node has acknowledged is in another node's replica too.
 * Neither the peers nor a database that does not open can tell that. A damaged database is deleted only if it has this
 * file, so a full disk or the loss of the file errs on the safe side. Thread-safe.
 */
public final class ReplicatedMarker {
    private final Path file;

    /** Implies that the file is durably absent. */
    private volatile boolean isRevoked;

    ReplicatedMarker(Path database) {
        this.file = database.resolve("REPLICATED");
    }

    public boolean exists() {
        return Files.exists(file);
    }

    /** Deletes the file durably. Further calls do no I/O until {@link #clearRevocation}. */
    public void revoke() {
        if (!isRevoked) {
            delete();
        }
    }

    private synchronized void delete() {
        try {
            if (Files.deleteIfExists(file)) {
                SyncedFiles.syncDirectory(file.getParent());
            }
        } catch (IOException e) {
            throw new StorageException(StorageErrorType.IO, file + " cannot be deleted: " + e + ". Check the disk", e);
        }
        isRevoked = true;
    }

    /** Returns true if the marker was revoked since the previous call. */
    public synchronized boolean clearRevocation() {
        boolean wasRevoked = isRevoked;
        isRevoked = false;
        return wasRevoked;
    }

    /** Writes the file. The peers must have all writes from before the last {@link #clearRevocation} that returned true. */
    public synchronized void writeUnlessRevoked() {
        if (!isRevoked) {
            SealedFile.write(file, new ByteWriter());
        }
    }
}
