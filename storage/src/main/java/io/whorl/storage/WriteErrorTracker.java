package io.whorl.storage;

import io.whorl.storage.directory.StorageErrorTranslator;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Remembers why a write to an open database has failed. For later writes and syncs, RocksDB may report only a "previous error",
 * which does not distinguish a full disk from a broken one. Thread-safe.
 */
final class WriteErrorTracker {
    private final boolean isErrorFinal;
    private volatile RocksDBException error;

    /**
     * @param isErrorFinal true to reject all writes after a failed one. Without its paranoid checks, RocksDB would append them to
     *     a torn record of the log, where no recovery finds them
     */
    WriteErrorTracker(boolean isErrorFinal) {
        this.isErrorFinal = isErrorFinal;
    }

    void write(RocksDB db, WriteOptions options, WriteBatch batch) throws RocksDBException {
        if (isErrorFinal) {
            writeUnlessFailed(db, options, batch);
        } else {
            writeAndRecord(db, options, batch);
        }
    }

    private synchronized void writeUnlessFailed(RocksDB db, WriteOptions options, WriteBatch batch)
            throws RocksDBException {
        if (error != null) {
            throw error;
        }
        writeAndRecord(db, options, batch);
    }

    private void writeAndRecord(RocksDB db, WriteOptions options, WriteBatch batch) throws RocksDBException {
        boolean hadFailed = error != null;
        try {
            db.write(options, batch);
        } catch (RocksDBException e) {
            throw onFailure(e);
        }
        if (hadFailed) {
            error = null;
        }
    }

    /** Records the failure of a write or a sync. Returns it, or the previous error to which it refers. */
    synchronized RocksDBException onFailure(RocksDBException failure) {
        RocksDBException previous = error;
        if (previous != null && StorageErrorTranslator.refersToPreviousError(failure)) {
            return previous;
        }
        if (!isStall(failure)) {
            error = failure;
        }
        return failure;
    }

    /** Returns true if RocksDB has rejected a write only because that would have had to wait. */
    static boolean isStall(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
    }
}
