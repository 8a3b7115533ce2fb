package io.whorl.storage;

import io.whorl.core.spi.StorageException;
import io.whorl.storage.PurgeSchedule.PurgeDelay;
import io.whorl.storage.damage.OfflineWork;
import io.whorl.storage.directory.DirectoryLossSignal;
import io.whorl.storage.directory.FreeSpaceGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;

/** Runs the threads that compact a database, and reopens the database for a repair without them. */
final class DatabaseUpkeep implements AutoCloseable {
    private final Path directory;
    private final RocksHandles rocks;
    private final FreeSpaceGuard freeSpace;
    private final DirectoryLossSignal loss;
    private final DroppedRanges dropped;
    private final TieringPolicy tiering;
    private final BooleanSupplier drainJournal;
    private volatile Consumer<StorageException> onPurgeBlocked = failure -> {};

    // Both are null while the threads are stopped.
    private TieredCompactor merges;
    private volatile PurgeCompactor purges;

    DatabaseUpkeep(
            Path directory,
            RocksHandles rocks,
            FreeSpaceGuard freeSpace,
            DirectoryLossSignal loss,
            DroppedRanges dropped,
            TieringPolicy tiering,
            BooleanSupplier drainJournal) {
        this.directory = directory;
        this.rocks = rocks;
        this.freeSpace = freeSpace;
        this.loss = loss;
        this.dropped = dropped;
        this.tiering = tiering;
        this.drainJournal = drainJournal;
    }

    void start() {
        dropped.reset();
        if (!rocks.isCompacting()) {
            freeSpace.onChecked(bytes -> {});
            return;
        }
        merges = new TieredCompactor(directory, rocks, freeSpace, loss, tiering).start();
        purges = new PurgeCompactor(directory, rocks, freeSpace, loss, dropped, PurgeDelay.DEFAULT, drainJournal);
        purges.onBlocked(failure -> onPurgeBlocked.accept(failure));
        freeSpace.onChecked(purges::onWritten);
        freeSpace.measureTemporaryBytesWith(purges::temporaryBytes);
    }

    Optional<String> purgeObstacle() {
        return Optional.ofNullable(purges).flatMap(PurgeCompactor::obstacle);
    }

    void onPurgeBlocked(Consumer<StorageException> listener) {
        onPurgeBlocked = listener;
    }

    /**
     * Reopens the database after the work. Only that clears the error of a compaction. No other thread may use the database,
     * which is closed if it cannot be reopened.
     */
    void runOffline(OfflineWork work) throws IOException, RocksDBException {
        close();
        try {
            work.run();
        } finally {
            rocks.reopen();
            start();
        }
    }

    @Override
    public void close() {
        if (purges != null) {
            purges.close();
            purges = null;
        }
        if (merges != null) {
            merges.close();
            merges = null;
        }
    }
}
