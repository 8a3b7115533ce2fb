package io.whorl.storage;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.storage.damage.DamagedTables;
import io.whorl.storage.damage.OfflineWork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDBException;

/** Makes an engine's calls wait while {@link DamagedTables} repairs or reopens the database, and bounds the waits on both sides. */
final class RepairPause {
    /** How long a write waits for the repair of a file, and how long that repair waits for calls and cursors to end. */
    private static final long REPAIR_TIMEOUT_NANOS = 10_000_000_000L;

    private static final long REPAIR_POLL_NANOS = 2_000_000;

    private final Path directory;
    private final OpenDatabase database;
    private final DamagedTables damaged;
    private final WalSyncer wal;
    private final DatabaseUpkeep upkeep;
    private final CloseGuard guard;

    /** Whether a write has waited in vain for the pending repair. */
    private volatile boolean repairOverdue;

    RepairPause(OpenDatabase database, DamagedTables damaged, WalSyncer wal, DatabaseUpkeep upkeep, CloseGuard guard) {
        this.directory = database.directory();
        this.database = database;
        this.damaged = damaged;
        this.wal = wal;
        this.upkeep = upkeep;
        this.guard = guard;
    }

    /** RocksDB has rejected a batch before logging it, because a compaction had found damage. */
    void awaitRepair(StorageException damage) {
        damaged.onWriteRejected();
        long deadline = System.nanoTime() + REPAIR_TIMEOUT_NANOS;
        while (damaged.isRepairPending() && !guard.isClosed()) {
            if (repairOverdue || System.nanoTime() - deadline > 0) {
                repairOverdue = true;
                throw new StorageException(
                        StorageErrorType.FULL,
                        "a write was rejected and not applied: a damaged file in " + directory
                                + " has to be repaired first, which takes time and space. Writes will resume automatically",
                        damage);
            }
            CloseGuard.pause(this, REPAIR_POLL_NANOS);
        }
    }

    /** If the repair has failed, the next write has to report that. */
    boolean isRepairOver() {
        return repairOverdue && !damaged.isRepairPending();
    }

    /** Does the work and reopens the database while all other calls wait. Returns false if the engine stays in use. */
    boolean runOffline(BooleanSupplier hasNoCursors, BooleanSupplier isClosing, OfflineWork work)
            throws IOException, RocksDBException {
        if (!database.watcher().checkIntact() || !suspendCalls(hasNoCursors, isClosing)) {
            return false;
        }
        try {
            wal.runBetweenSyncs(() -> {
                synchronized (database.watcher()) {
                    upkeep.runOffline(() -> {
                        work.run();
                        database.watcher().onRepaired();
                    });
                }
            });
            repairOverdue = false;
            return true;
        } finally {
            if (!database.rocks().isOpen()) {
                guard.fail(wal.reopenFailure());
                database.loss().report(wal.reopenFailure());
            }
            guard.resume();
        }
    }

    private boolean suspendCalls(BooleanSupplier hasNoCursors, BooleanSupplier isClosing) {
        long deadline = System.nanoTime() + REPAIR_TIMEOUT_NANOS;
        while (!guard.trySuspend(hasNoCursors)) {
            if (isClosing.getAsBoolean() || System.nanoTime() - deadline > 0) {
                return false;
            }
            CloseGuard.pause(this, REPAIR_POLL_NANOS);
        }
        return true;
    }
}
