package io.whorl.storage;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.storage.damage.OfflineWork;
import io.whorl.storage.directory.DirectoryLossSignal;
import io.whorl.storage.directory.DurableMarker;
import io.whorl.storage.directory.StorageErrorTranslator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Syncs the write-ahead log (WAL) on the thread of a {@link GroupSync}, and records how far it is durable. */
final class WalSyncer {
    /** Syncs the WAL. Power loss tests substitute their own implementation. */
    interface LogSync {
        void sync(RocksDB db) throws RocksDBException;
    }

    private final Path directory;
    private final RocksHandles rocks;
    private final DurableMarker durableMarker;
    private final DirectoryLossSignal loss;
    private final LogSync walSync;
    private final StorageErrorTranslator errors;
    private final GroupSync syncs;

    /** Held during a sync, and while the database is reopened. */
    private final Object syncLock = new Object();

    private volatile long position;

    /** Starts the sync thread. */
    WalSyncer(OpenDatabase database, LogSync walSync, StorageErrorTranslator errors) {
        this.directory = database.directory();
        this.rocks = database.rocks();
        this.durableMarker = database.durableMarker();
        this.loss = database.loss();
        this.walSync = walSync;
        this.errors = errors;
        // Recovery has flushed all recovered batches to SST files and synced those files.
        this.position = rocks.db().getLatestSequenceNumber();
        this.syncs = new GroupSync("whorl-storage-sync-" + directory.getFileName(), this::syncNow);
    }

    GroupSync syncs() {
        return syncs;
    }

    /** Returns the sequence number up to which all batches are durable. */
    long position() {
        return position;
    }

    /** Returns true if no further batch can become durable. */
    boolean hasFailed() {
        return loss.failure() != null || syncs.failure() != null;
    }

    void rejectAfterFailure() {
        StorageException lossFailure = loss.failure();
        if (lossFailure != null) {
            throw new StorageException(lossFailure.kind(), lossFailure.getMessage(), lossFailure);
        }
        StorageException syncFailure = syncs.failure();
        if (syncFailure != null) {
            throw new StorageException(
                    syncFailure.kind(),
                    "writes are rejected after a failed sync: " + syncFailure.getMessage(),
                    syncFailure);
        }
    }

    /** Runs work that reopens the database. That is not allowed after a failed sync, whose failure it would hide. */
    void runBetweenSyncs(OfflineWork work) throws IOException, RocksDBException {
        synchronized (syncLock) {
            if (syncs.failure() != null) {
                throw syncs.failure();
            }
            work.run();
        }
    }

    StorageException reopenFailure() {
        Optional<RocksDBException> cause = rocks.reopenError();
        return cause.filter(errors::isLackOfSpace)
                .map(full -> errors.fatalLackOfSpace("reopening the database", full))
                .orElseGet(() -> new StorageException(
                        StorageErrorType.IO,
                        "the database in " + directory + " could not be reopened"
                                + cause.map(error -> ": " + error.getMessage()).orElse("")
                                + ". Check the log and the disk, and restart the node"));
    }

    /**
     * Syncs the WAL. This needs no guard, because only the sync thread calls it, and the handles are freed after that
     * thread has exited.
     */
    private void syncNow() {
        synchronized (syncLock) {
            if (!rocks.isOpen()) {
                throw reopenFailure();
            }
            syncWal();
        }
    }

    private void syncWal() {
        if (loss.failure() != null) {
            throw loss.failure();
        }
        try {
            long applied = rocks.db().getLatestSequenceNumber();
            walSync.sync(rocks.db());
            if (applied > durableMarker.sequence()) {
                durableMarker.write(applied);
            }
            position = applied;
        } catch (RocksDBException e) {
            RocksDBException known = rocks.writeErrors().onFailure(e);
            RocksDBException cause = StorageErrorTranslator.refersToPreviousError(known)
                    ? writeError().orElse(known)
                    : known;
            throw errors.isLackOfSpace(cause)
                    ? errors.fatalLackOfSpace("syncing the write-ahead log", cause)
                    : errors.translateSync("syncing the write-ahead log", cause);
        } catch (IOException e) {
            throw errors.translateSync("updating the DURABLE file", e);
        }
    }

    /** A write that has just failed may not have recorded its error yet. A further write waits for it. */
    private Optional<RocksDBException> writeError() {
        try (WriteBatch empty = new WriteBatch()) {
            rocks.write(rocks.nonBlockingWriteOptions(), empty);
            return Optional.empty();
        } catch (RocksDBException e) {
            return Optional.of(e);
        }
    }
}
