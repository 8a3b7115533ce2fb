package io.whorl.storage.directory;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Translates errors from RocksDB and the file system into {@link StorageException}s whose messages say what to do.
 *
 * <p>Operating system messages are localized, so causes are identified by RocksDB's status codes or by probing the
 * disk. RocksDB has a code for a full disk, but none for an exceeded quota (see {@code IOError} in its
 * {@code env/io_posix.cc}). A quota is recognized by the word "quota" in the message, or otherwise by a probe. Only one
 * case relies on the English text alone: the process ran out of file descriptors, but has some again by the time of the
 * probe.
 */
public final class StorageErrorTranslator {
    private static final String TOO_MANY_OPEN_FILES = "Too many open files";
    private static final String QUOTA = "quota";

    /** RocksDB also reports corruption for a file in a format that it does not know. */
    private static final String CORRUPTION_ADVICE = "If a newer version of RocksDB has used the directory, go back to"
            + " that version; otherwise check the disk, and put an intact copy of the file back if you have one. "
            + StorageException.REPLACE_NODE;

    /** A disk with less free space than this is considered full. */
    private static final long MIN_USABLE_BYTES = 64 << 10;

    /** A temporary file that is written to test whether the disk accepts more data. */
    static final String PROBE = "PROBE";

    /** Larger than any single write by RocksDB or this engine. */
    private static final int PROBE_BYTES = 4 << 20;

    private final Path directory;
    private final Predicate<RocksDBException> repair;

    public StorageErrorTranslator(Path directory) {
        this(directory, corruption -> false);
    }

    /** @param repair receives each report of corruption, and returns true if a repair will be tried */
    public StorageErrorTranslator(Path directory, Predicate<RocksDBException> repair) {
        this.directory = directory;
        this.repair = repair;
    }

    /**
     * Translates a RocksDB error.
     *
     * @param operation the operation that failed, such as "reading a value"
     */
    public StorageException translate(String operation, RocksDBException cause) {
        Status status = cause.getStatus();
        String message = String.valueOf(cause.getMessage());
        if (isFull(status, message)) {
            return diskFull(operation, cause);
        }
        boolean isDamage = code(status) == Status.Code.Corruption
                || ReadErrors.repeats(cause, new DataDirectory(directory).database());
        if (isDamage && repair.test(cause)) {
            return StorageException.repairable(
                    operation + " found corrupt data in " + directory + ": " + message, cause);
        }
        if (isDamage) {
            return corruption(operation, cause);
        }
        if (isMissingFile(status)) {
            // The directory may just have been moved. The next start shows whether the file is lost.
            return new StorageException(
                    StorageErrorType.IO,
                    operation + " failed because a file of " + directory + " was removed or moved: " + message
                            + ". Find out what changed the directory, then start the node with the original one",
                    cause);
        }
        if (code(status) == Status.Code.IOError && isOutOfFileDescriptors(message)) {
            return tooManyOpenFiles(operation, cause);
        }
        if (code(status) == Status.Code.IOError && probeFindsQuotaExceeded()) {
            return diskFull(operation, cause);
        }
        return new StorageException(
                StorageErrorType.IO,
                operation + " failed in " + directory + ": " + describe(cause)
                        + ". The outcome is unknown until the engine is reopened; check the disk and the system log"
                        + " first",
                cause);
    }

    /**
     * Translates an error of a write. Corruption is reported as kind {@code IO}: RocksDB detected it in the background,
     * so it is a reason to stop, but says nothing about the keys of this batch. Repairable corruption is returned as
     * it is.
     */
    public StorageException translateWrite(String operation, RocksDBException cause) {
        StorageException failure = translate(operation, cause);
        return failure.kind() != StorageErrorType.CORRUPTION || failure.isRepairable()
                ? failure
                : new StorageException(
                        StorageErrorType.IO,
                        operation + " failed in " + directory + " because a compaction found corrupt data: "
                                + cause.getMessage()
                                + ". " + CORRUPTION_ADVICE,
                        cause);
    }

    private StorageException tooManyOpenFiles(String operation, Exception cause) {
        return new StorageException(
                StorageErrorType.IO,
                operation + " failed in " + directory + " because this process has too many open files: "
                        + cause.getMessage()
                        + ". Raise the limit (ulimit -n), or find what leaks files or connections, then restart the"
                        + " node. The stored data is intact",
                cause);
    }

    /**
     * Translates an error of a sync. A failed sync is never retried, whatever the cause, because the unwritten data may
     * already have been discarded.
     */
    public StorageException translateSync(String operation, Exception cause) {
        return new StorageException(
                StorageErrorType.IO,
                operation + " failed in " + directory + ": " + describe(cause)
                        + ". Unsynced writes may be lost; check the disk and the system log first",
                cause);
    }

    /** Returns true if RocksDB reports only that an earlier write to the same file has failed. That text is not localized. */
    public static boolean refersToPreviousError(Exception error) {
        return String.valueOf(error.getMessage()).contains("has previous error");
    }

    private static String describe(Exception error) {
        return refersToPreviousError(error)
                ? error.getMessage() + " (an earlier write has failed, possibly for lack of space)"
                : error.getMessage();
    }

    /**
     * Translates an error during opening, when the directory may also be locked by another node or have an unsupported
     * format.
     */
    public StorageException translateOpen(RocksDBException cause) {
        String message = String.valueOf(cause.getMessage());
        if (message.contains("lock hold by current process") || message.contains("While lock file")) {
            return new StorageException(
                    StorageErrorType.UNUSABLE,
                    "the data directory " + directory + " is in use by another node, in this process or another one; "
                            + "each node needs its own directory",
                    cause);
        }
        if (message.contains("create_if_missing is false")) {
            return new StorageException(
                    StorageErrorType.CORRUPTION,
                    "the database in " + directory
                            + ", or its file CURRENT, is missing, although it existed before. Check that the whole volume is mounted. "
                            + StorageException.REPLACE_NODE,
                    cause);
        }
        Status.Code code = code(cause.getStatus());
        if (code == Status.Code.InvalidArgument || code == Status.Code.NotSupported) {
            return new StorageException(
                    StorageErrorType.UNUSABLE,
                    "the database in " + directory + " cannot be opened by this version of Whorl: " + message
                            + ". Use the version that wrote it, or another directory",
                    cause);
        }
        return isMissingFile(cause.getStatus())
                ? corruption("opening the database", cause)
                : translate("opening the database", cause);
    }

    public StorageException translate(String operation, IOException cause) {
        String message = String.valueOf(cause.getMessage());
        if (mentionsQuota(message) || hasNoSpace()) {
            return diskFull(operation, cause);
        }
        if (isOutOfFileDescriptors(message)) {
            return tooManyOpenFiles(operation, cause);
        }
        if (probeFindsQuotaExceeded()) {
            return diskFull(operation, cause);
        }
        return new StorageException(
                StorageErrorType.IO,
                operation + " failed in " + directory + ": " + cause
                        + ". Check the disk and the directory's permissions",
                cause);
    }

    StorageException corruption(String operation, Exception cause) {
        return new StorageException(
                StorageErrorType.CORRUPTION,
                operation + " found corrupt or missing data in " + directory + ": " + cause.getMessage()
                        + ". The affected data cannot be read. " + CORRUPTION_ADVICE,
                cause);
    }

    public StorageException diskFull(String operation, Exception cause) {
        return new StorageException(
                StorageErrorType.FULL,
                operation + " failed: no space is left for " + directory
                        + ". Free some space; if writes are still rejected, restart the node",
                cause);
    }

    /** Returns true if the cause of an error is a full disk or an exceeded quota. */
    public boolean isLackOfSpace(RocksDBException error) {
        return isFull(error.getStatus(), String.valueOf(error.getMessage()))
                || (code(error.getStatus()) == Status.Code.IOError && probeFindsQuotaExceeded());
    }

    /** Returns the failure that stops a node which cannot resume after a lack of space. */
    public StorageException fatalLackOfSpace(String operation, Exception cause) {
        return new StorageException(
                StorageErrorType.IO,
                operation + " failed because no space was left for " + directory + ": " + cause.getMessage()
                        + ". Free some space or inodes, or raise the quota, and start the node again",
                cause);
    }

    private boolean isFull(Status status, String message) {
        return (status != null && status.getSubCode() == Status.SubCode.NoSpace)
                || (code(status) == Status.Code.IOError && mentionsQuota(message));
    }

    /** Returns true if the message mentions a quota outside the directory's path, which may also contain that word. */
    private boolean mentionsQuota(String message) {
        return message.replace(directory.toString(), "")
                .toLowerCase(Locale.ROOT)
                .contains(QUOTA);
    }

    private boolean hasNoSpace() {
        File file = directory.toFile();
        return file.getTotalSpace() > 0 && file.getUsableSpace() < MIN_USABLE_BYTES;
    }

    /**
     * Probes for an exceeded quota. The signature is that existing bytes can be overwritten and a new file can be
     * created, but the new file cannot grow. On a broken or read-only disk, the overwrite already fails.
     */
    private boolean probeFindsQuotaExceeded() {
        File format = directory.resolve(DataDirectory.FORMAT).toFile();
        if (format.length() == 0) {
            return false;
        }
        try (RandomAccessFile existing = new RandomAccessFile(format, "rw")) {
            byte first = existing.readByte();
            existing.seek(0);
            existing.writeByte(first);
            existing.getFD().sync();
        } catch (IOException e) {
            return false;
        }
        File probe = directory.resolve(PROBE).toFile();
        try (FileOutputStream out = new FileOutputStream(probe)) {
            return !isWritable(out);
        } catch (IOException e) {
            return false;
        } finally {
            probe.delete();
        }
    }

    private static boolean isWritable(FileOutputStream file) {
        try {
            file.write(new byte[PROBE_BYTES]);
            file.getFD().sync();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns true for RocksDB's "path not found" subcode, which its Java binding maps to {@code Undefined}. */
    private static boolean isMissingFile(Status status) {
        return code(status) == Status.Code.IOError && status.getSubCode() == Status.SubCode.Undefined;
    }

    private boolean isOutOfFileDescriptors(String message) {
        if (message.contains(TOO_MANY_OPEN_FILES)) {
            return true;
        }
        File existing = directory.resolve(DataDirectory.FORMAT).toFile();
        try (FileInputStream probe = new FileInputStream(existing)) {
            return probe.read() < 0 && existing.length() > 0;
        } catch (IOException e) {
            return existing.canRead();
        }
    }

    private static Status.Code code(Status status) {
        return status == null ? null : status.getCode();
    }
}
