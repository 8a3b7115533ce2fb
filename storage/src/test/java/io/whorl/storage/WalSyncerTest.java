package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.WriteBatch;
import io.whorl.storage.directory.DataDirectory;
import io.whorl.storage.directory.DurableMarker;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests that the engine counts a batch as durable only if a sync has covered it. */
class WalSyncerTest {
    @TempDir
    Path directory;

    private volatile WalSyncer.LogSync logSync = RocksDB::syncWal;

    private RocksStorageEngine open() {
        return RocksStorageEngine.open(
                directory, RocksOptions.defaults(), RocksMemory.defaults(), db -> logSync.sync(db));
    }

    private interface SyncerScript {
        void run(OpenDatabase database, WalSyncer wal) throws Exception;
    }

    private void withSyncer(SyncerScript script) throws Exception {
        OpenDatabase database = OpenDatabase.open(directory, RocksOptions.defaults(), RocksMemory.defaults());
        WalSyncer wal = new WalSyncer(database, db -> logSync.sync(db), new DataDirectory(directory).errors());
        try {
            script.run(database, wal);
        } finally {
            wal.syncs().stop();
            database.close();
        }
    }

    private static void put(StorageEngine engine, int key) {
        engine.apply(new WriteBatch().put(Space.META, new byte[] {(byte) key}, new byte[] {1}));
    }

    private static void sync(StorageEngine engine) {
        await(engine::sync);
    }

    private static void await(Consumer<StorageEngine.SyncCallback> sync) {
        CompletableFuture<Void> synced = new CompletableFuture<>();
        sync.accept(new StorageEngine.SyncCallback() {
            @Override
            public void onSuccess() {
                synced.complete(null);
            }

            @Override
            public void onFailure(StorageException failure) {
                synced.completeExceptionally(failure);
            }
        });
        synced.join();
    }

    private void assertDurableUpTo(StorageEngine engine, long position) {
        assertThat(engine.position()).isEqualTo(position);
        assertThat(DurableMarker.sequenceIn(directory.resolve("DURABLE"))).hasValue(position);
    }

    @Test
    void a_batch_that_is_applied_during_a_sync_is_durable_only_after_the_next() {
        try (RocksStorageEngine engine = open()) {
            AtomicLong covered = new AtomicLong();
            put(engine, 1);
            logSync = db -> {
                logSync = RocksDB::syncWal;
                covered.set(db.getLatestSequenceNumber());
                db.syncWal();
                put(engine, 2);
            };

            sync(engine);
            assertDurableUpTo(engine, covered.get());

            sync(engine);
            assertDurableUpTo(engine, covered.get() + 1);
        }
    }

    @Test
    void a_loss_of_the_directory_ends_all_syncs_and_writes() throws Exception {
        withSyncer((database, wal) -> {
            assertThat(wal.hasFailed()).isFalse();

            database.loss().report(new StorageException(StorageErrorType.IO, "the directory was moved"));

            assertThat(wal.hasFailed()).isTrue();
            assertThatThrownBy(wal::rejectAfterFailure).hasMessage("the directory was moved");
            assertThatThrownBy(() -> await(wal.syncs()::add)).hasMessageContaining("the directory was moved");
        });
    }

    @Test
    void a_sync_after_a_failed_write_reports_the_error_of_that_write() throws Exception {
        withSyncer((database, wal) -> {
            database.rocks()
                    .writeErrors()
                    .onFailure(new RocksDBException(new Status(Status.Code.IOError, Status.SubCode.NoSpace, "full")));
            logSync = db -> {
                throw new RocksDBException("Writer has previous error.");
            };

            assertThatThrownBy(() -> await(wal.syncs()::add)).hasMessageContaining("no space was left");
        });
    }

    @Test
    void the_database_is_not_reopened_after_a_failed_sync() throws Exception {
        withSyncer((database, wal) -> {
            AtomicLong reopenings = new AtomicLong();
            wal.runBetweenSyncs(reopenings::incrementAndGet);
            logSync = db -> {
                throw new RocksDBException("the disk is gone");
            };
            assertThatThrownBy(() -> await(wal.syncs()::add)).hasMessageContaining("the disk is gone");

            assertThat(wal.hasFailed()).isTrue();
            assertThatThrownBy(() -> wal.runBetweenSyncs(reopenings::incrementAndGet))
                    .hasMessageContaining("the disk is gone");
            assertThat(reopenings).hasValue(1);
        });
    }

    @Test
    void a_failed_sync_makes_nothing_durable_and_ends_all_writes() {
        try (RocksStorageEngine engine = open()) {
            put(engine, 1);
            sync(engine);
            long before = engine.position();
            put(engine, 2);
            logSync = db -> {
                throw new RocksDBException("the disk is gone");
            };

            assertThatThrownBy(() -> sync(engine)).hasMessageContaining("the disk is gone");

            assertDurableUpTo(engine, before);
            assertThatThrownBy(() -> put(engine, 3)).hasMessageContaining("after a failed sync");
        }
    }

    @Test
    void a_close_whose_last_sync_fails_is_not_clean() {
        try (RocksStorageEngine engine = open()) {
            put(engine, 1);
            logSync = db -> {
                throw new RocksDBException("the disk is gone");
            };
        }

        logSync = RocksDB::syncWal;
        try (RocksStorageEngine engine = open()) {
            assertThat(engine.previousShutdown()).isNotEqualTo(StorageEngine.PreviousShutdown.CLEAN);
        }
    }
}
