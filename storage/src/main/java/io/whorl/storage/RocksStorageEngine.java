package io.whorl.storage;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.StorageMemory;
import io.whorl.core.spi.ValuePrefix;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.store.StoredSize;
import io.whorl.core.version.MalformedBytesException;
import io.whorl.storage.RocksCursor.ScanMode;
import io.whorl.storage.directory.DataDirectory;
import io.whorl.storage.directory.DirectoryLock;
import io.whorl.storage.directory.DirectoryLossSignal;
import io.whorl.storage.directory.DirectoryWatcher;
import io.whorl.storage.directory.DurableMarker;
import io.whorl.storage.directory.NativePath;
import io.whorl.storage.directory.OpenMarker;
import io.whorl.storage.directory.StorageErrorTranslator;
import io.whorl.storage.directory.SyncedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.rocksdb.Checkpoint;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link StorageEngine} backed by RocksDB, with one database per node and one column family per space.
 *
 * <p>{@link #apply} writes a record of the write-ahead log (WAL) to the operating system, so the batch survives a
 * process crash. {@link #sync} makes it survive a power loss; one thread syncs for all callers ({@link GroupSync}). The
 * engine syncs only on request and when it closes. Core requests the syncs that make {@code ASYNC} writes durable
 * within 100 ms.
 *
 * <p>After a crash, the database contains a prefix of the batches. When the engine opens, it checks that this prefix
 * includes every synced batch ({@code DurableMarker}), and fails with kind {@code CORRUPTION} if it does not. After a
 * failed sync, all writes are rejected until the engine is reopened.
 *
 * <p>{@code apply} can block while RocksDB's flushes fall behind the writes, and any call while a damaged file is
 * replaced ({@link DamagedTables}). All methods are thread-safe, even while
 * another thread closes the engine ({@link CloseGuard}). Sync completions run on the sync thread and should return
 * quickly.
 */
public final class RocksStorageEngine implements StorageEngine {
    private static final Logger LOG = LoggerFactory.getLogger(RocksStorageEngine.class);

    private static final String MEMTABLE_BYTES_PROPERTY = "rocksdb.size-all-mem-tables";

    /** How long a write waits for the repair of a file, and how long that repair waits for calls and cursors to end. */
    private static final long REPAIR_TIMEOUT_NANOS = 10_000_000_000L;

    private static final long REPAIR_POLL_NANOS = 2_000_000;

    /** Syncs the WAL. Power loss tests substitute their own implementation. */
    interface LogSync {
        void sync(RocksDB db) throws RocksDBException;
    }

    private final Path directory;
    /** The resources to close, in reverse order of creation, so that the directory lock is released last. */
    private final Deque<AutoCloseable> resources;

    private final RocksHandles rocks;
    private final RocksMemory memory;
    private final LogSync walSync;
    private final DurableMarker durableMarker;
    private final OpenMarker openMarker;
    private final FreeSpaceGuard freeSpace;
    private final DirectoryWatcher watcher;
    private final DirectoryLossSignal loss;
    private final StorageErrorTranslator errors;
    private final CloseGuard guard;
    private final GroupSync syncs;
    private final Set<RocksCursor> cursors = ConcurrentHashMap.newKeySet();
    private final StallAwareWriter writer;
    private final DotJournal journal;
    private final DroppedRanges dropped;
    private final DatabaseUpkeep upkeep;
    private final DamagedTables damaged;
    private final LossFence fence = new LossFence();

    /** Held during a sync, and while the database is reopened. */
    private final Object syncLock = new Object();

    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile long position;

    /** Whether a write has waited in vain for the pending repair. */
    private volatile boolean repairOverdue;

    private RocksStorageEngine(
            Path directory,
            Deque<AutoCloseable> resources,
            RocksHandles rocks,
            RocksMemory memory,
            LogSync walSync,
            DurableMarker durableMarker,
            OpenMarker openMarker,
            FreeSpaceGuard freeSpace,
            DirectoryWatcher watcher,
            DirectoryLossSignal loss) {
        this.directory = directory;
        this.resources = resources;
        this.rocks = rocks;
        this.memory = memory;
        this.walSync = walSync;
        this.durableMarker = durableMarker;
        this.openMarker = openMarker;
        this.freeSpace = freeSpace;
        this.watcher = watcher;
        this.loss = loss;
        this.damaged = new DamagedTables(directory, rocks, freeSpace, loss, this::install);
        this.errors = new StorageErrorTranslator(directory, damaged::report);
        this.writer = new StallAwareWriter(rocks, freeSpace, errors);
        this.journal = openJournal();
        this.dropped = new DroppedRanges(rocks);
        this.guard = new CloseGuard("the storage engine in " + directory);
        // Recovery has flushed all recovered batches to SST files and synced those files.
        this.position = rocks.db().getLatestSequenceNumber();
        this.syncs = new GroupSync("whorl-storage-sync-" + directory.getFileName(), this::syncNow);
        TieringPolicy tiering = TieringPolicy.of(memory.writeBufferBytesPerEngine(), freeSpace.budget());
        this.upkeep = new DatabaseUpkeep(directory, rocks, freeSpace, loss, dropped, tiering, this::drainJournalIfOpen);
    }

    /**
     * Opens a node's data directory, and initializes it if it is missing or empty.
     *
     * @param memory the memory budget, which may be shared with other engines in this JVM
     * @throws StorageException of kind {@code UNUSABLE} if another node has the directory open, the directory contains
     *     foreign files or has a newer format, or the directory or the native library cannot be used;
     *     {@code CORRUPTION} if stored data is corrupt or missing; {@code FULL} or {@code IO} on a disk error
     */
    public static RocksStorageEngine open(Path directory, RocksOptions options, RocksMemory memory) {
        return open(directory, options, memory, RocksDB::syncWal);
    }

    /** Opens a node's data directory with its own {@linkplain RocksMemory#defaults() default memory budget}. */
    public static RocksStorageEngine open(Path directory, RocksOptions options) {
        return open(directory, options, RocksMemory.defaults());
    }

    static RocksStorageEngine open(Path directory, RocksOptions options, RocksMemory memory, LogSync walSync) {
        Objects.requireNonNull(options, "options must not be null; use RocksOptions.defaults()");
        Path absolute = directory.toAbsolutePath().normalize();
        NativeLibrary.load();
        DataDirectory data = new DataDirectory(absolute);
        data.prepare();
        Deque<AutoCloseable> resources = new ArrayDeque<>();
        boolean complete = false;
        try {
            WalCompatibility.check(data.database());
            DirectoryLock lock = DirectoryLock.acquire(absolute);
            resources.push(lock);
            TableRepair.deleteCopy(data.database());
            TableCompatibility.check(data.database(), RocksDB.rocksdbVersion());
            NativePath nativePath = NativePath.of(absolute);
            resources.push(nativePath);
            RocksHandles rocks = openDatabase(data, nativePath, options, memory);
            resources.push(rocks);
            DurableMarker durableMarker = DurableMarker.open(data.durableMarker());
            resources.push(durableMarker);
            SyncedFiles.syncDirectory(absolute);
            checkRecovered(absolute, rocks.db().getLatestSequenceNumber(), durableMarker);
            OpenMarker openMarker = OpenMarker.markOpen(data, durableMarker.existed(), OpenMarker.BOOT_ID);
            FreeSpaceGuard freeSpace = new FreeSpaceGuard(absolute, options.minFreeBytes());
            DirectoryLossSignal loss = new DirectoryLossSignal();
            DirectoryWatcher watcher = new DirectoryWatcher(data, lock, rocks::db, loss);
            resources.push(watcher);
            RocksStorageEngine engine = new RocksStorageEngine(
                    absolute, resources, rocks, memory, walSync, durableMarker, openMarker, freeSpace, watcher, loss);
            resources.push(engine.upkeep);
            engine.upkeep.start();
            engine.damaged.start();
            complete = true;
            return engine;
        } catch (IOException e) {
            throw data.errors().translate("opening the database", e);
        } finally {
            if (!complete) {
                closeAll(resources);
            }
        }
    }

    private static RocksHandles openDatabase(
            DataDirectory data, NativePath nativePath, RocksOptions options, RocksMemory memory) {
        Path database = nativePath.path().resolve(data.database().getFileName());
        boolean create = !Files.exists(data.durableMarker());
        try {
            return StartupScrub.open(database, options, memory, create);
        } catch (RocksDBException e) {
            StorageException failure = data.errors().translateOpen(e);
            if (failure.kind() != StorageErrorType.CORRUPTION) {
                throw failure;
            }
            // If a process is killed while it creates the database, RocksDB reports the remains as corrupt.
            try {
                if (data.deleteIncompleteDatabase()) {
                    LOG.info(
                            "{} was left incomplete by an interrupted first start; creating the database again",
                            data.database());
                    return RocksHandles.open(database, options, memory, true);
                }
            } catch (IOException | RocksDBException retryFailure) {
                failure.addSuppressed(retryFailure);
            }
            throw failure;
        }
    }

    private DotJournal openJournal() {
        try {
            return new DotJournal(rocks, writer, memory.journalBytesPerEngine());
        } catch (RocksDBException e) {
            throw new StorageErrorTranslator(directory).translateOpen(e);
        } catch (MalformedBytesException e) {
            boolean newer = e.kind() == MalformedBytesException.MalformationType.UNKNOWN_FORMAT;
            String remedy =
                    newer ? "Use the version that wrote it" : "Check the disk. " + StorageException.REPLACE_NODE;
            throw new StorageException(
                    newer ? StorageErrorType.UNUSABLE : StorageErrorType.CORRUPTION,
                    "the journal of recent writes in " + directory + " cannot be read: " + e.getMessage() + ". "
                            + remedy,
                    e);
        }
    }

    private static void checkRecovered(Path directory, long recovered, DurableMarker durableMarker) {
        if (recovered < durableMarker.sequence()) {
            throw new StorageException(
                    StorageErrorType.CORRUPTION,
                    "the database in " + directory
                            + " lost batches that had been synced: its write-ahead log is intact up "
                            + "to sequence number " + recovered + ", but " + durableMarker.sequence()
                            + " was durable. A log file was corrupted or deleted. Check the disk. "
                            + StorageException.REPLACE_NODE);
        }
        if (!durableMarker.existed() && recovered > 0) {
            LOG.warn("{} had no DURABLE file; this start could not check whether synced batches were lost", directory);
        }
    }

    @Override
    public PreviousShutdown previousShutdown() {
        return openMarker.opened();
    }

    @Override
    public void acknowledgePreviousShutdown() {
        int stripe = guard.enter();
        try {
            openMarker.clearSuspicion();
        } catch (IOException e) {
            throw errors.translate("updating the OPENED file", e);
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public void onFailure(Consumer<StorageException> listener) {
        loss.setListener(listener);
        upkeep.onPurgeBlocked(listener);
    }

    @Override
    public void allowJournal() {
        int stripe = guard.enter();
        try {
            journal.enable();
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public Optional<String> purgeObstacle() {
        return upkeep.purgeObstacle();
    }

    @Override
    public boolean hasLostEntries(ReplicaId replica) {
        return fence.contains(replica);
    }

    /** Free space is not sufficient: after RocksDB has failed to write a file, it needs much more to resume. */
    @Override
    public boolean hasSpace() {
        int stripe = guard.tryEnter();
        if (stripe < 0) {
            return false;
        }
        try {
            return freeSpace.isEnough() && (!writer.hasFailed() || hasResumed());
        } finally {
            guard.exit(stripe);
        }
    }

    private boolean hasResumed() {
        return loss.failure() == null && syncs.failure() == null && (writer.probe() || isRepairOver());
    }

    /** If the repair has failed, the next write has to report that. */
    private boolean isRepairOver() {
        return repairOverdue && !damaged.isRepairPending();
    }

    @Override
    public byte[] get(Space space, byte[] key) {
        int stripe = guard.enter();
        try {
            fence.check(space, key);
            return space == Space.DOTS
                    ? journal.get(key)
                    : rocks.db().get(rocks.family(space), rocks.readOptions(), key);
        } catch (RocksDBException e) {
            throw errors.translate("reading a value", e);
        } finally {
            guard.exit(stripe);
        }
    }

    /** Truncates long values, because RocksDB verifies the checksum of every block that it reads from a file. */
    @Override
    public ValuePrefix getPrefix(Space space, byte[] key) {
        if (space == Space.DOTS) {
            return StorageEngine.super.getPrefix(space, key);
        }
        int stripe = guard.enter();
        try {
            fence.check(space, key);
            byte[] start = new byte[ValuePrefix.MAX_BYTES];
            int length = rocks.db().get(rocks.family(space), rocks.readOptions(), key, start);
            return length == RocksDB.NOT_FOUND ? null : ValuePrefix.copyOf(start, length);
        } catch (RocksDBException e) {
            throw errors.translate("reading a value", e);
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public Cursor scan(Space space, byte[] from, byte[] to) {
        return scan(space, from, to, ScanMode.ASCENDING);
    }

    @Override
    public Cursor scanOnce(Space space, byte[] from, byte[] to) {
        return scan(space, from, to, ScanMode.ASCENDING_ONCE);
    }

    @Override
    public Cursor scanDescending(Space space, byte[] from, byte[] to) {
        // The journal's entries can be merged with the dot log only in ascending order.
        return space == Space.DOTS
                ? StorageEngine.super.scanDescending(space, from, to)
                : scan(space, from, to, ScanMode.DESCENDING);
    }

    private Cursor scan(Space space, byte[] from, byte[] to, ScanMode mode) {
        int stripe = guard.enter();
        try {
            fence.check(space, from);
            Supplier<RocksCursor> family =
                    () -> new RocksCursor(rocks.db(), rocks.family(space), from, to, mode, guard, errors, cursors);
            return space == Space.DOTS ? journal.scan(from, to, family) : family.get();
        } finally {
            guard.exit(stripe);
        }
    }

    /** Estimates the compressed size in SST files plus the size in memtables. */
    @Override
    public long approximateBytes(Space space, byte[] from, byte[] to) {
        int stripe = guard.enter();
        try (Slice first = new Slice(from);
                Slice last = new Slice(to)) {
            return rocks.db()
                    .getApproximateSizes(
                            rocks.family(space),
                            List.of(new Range(first, last)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public StorageMemory memory() {
        int stripe = guard.tryEnter();
        if (stripe < 0) {
            return StorageMemory.NONE;
        }
        try {
            return new StorageMemory(memory.usedBytes(), rocks.db().getAggregatedLongProperty(MEMTABLE_BYTES_PROPERTY));
        } catch (RocksDBException e) {
            throw errors.translate("querying the memory usage", e);
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public void apply(WriteBatch batch) {
        while (true) {
            try {
                applyOnce(batch);
                return;
            } catch (StorageException e) {
                if (!e.isRepairable()) {
                    throw e;
                }
                awaitRepair(e);
            }
        }
    }

    /** RocksDB has rejected a batch before logging it, because a compaction had found damage. */
    private void awaitRepair(StorageException damage) {
        long deadline = System.nanoTime() + REPAIR_TIMEOUT_NANOS;
        while (damaged.isRepairPending() && !guard.isClosed()) {
            if (repairOverdue || System.nanoTime() - deadline > 0) {
                repairOverdue = true;
                throw new StorageException(
                        StorageErrorType.FULL,
                        "a write was rejected and not applied: a damaged file in " + directory
                                + " has to be repaired first, which takes space for a copy of it. Writes will resume automatically",
                        damage);
            }
            CloseGuard.pause(this, REPAIR_POLL_NANOS);
        }
    }

    /** Reopens the database, with a repaired file if any, while all other calls wait. Returns false if the engine stays in use. */
    private boolean install(Optional<TableRepair> repair) throws IOException, RocksDBException {
        if (!watcher.checkIntact() || !suspendCalls()) {
            return false;
        }
        try {
            synchronized (syncLock) {
                if (syncs.failure() != null) {
                    throw syncs.failure();
                }
                synchronized (watcher) {
                    upkeep.runOffline(() -> {
                        if (repair.isPresent()) {
                            repair.get().install(this, fence);
                        }
                    });
                }
            }
            repairOverdue = false;
            return true;
        } finally {
            if (!rocks.isOpen()) {
                guard.fail(reopenFailure());
                loss.report(reopenFailure());
            }
            guard.resume();
        }
    }

    private boolean suspendCalls() {
        long deadline = System.nanoTime() + REPAIR_TIMEOUT_NANOS;
        while (!guard.trySuspend(cursors::isEmpty)) {
            if (closing.get() || System.nanoTime() - deadline > 0) {
                return false;
            }
            CloseGuard.pause(this, REPAIR_POLL_NANOS);
        }
        return true;
    }

    private StorageException reopenFailure() {
        return new StorageException(
                StorageErrorType.IO,
                "the database in " + directory
                        + " could not be reopened to repair a damaged file. Check the log and the disk, and restart the node");
    }

    private void applyOnce(WriteBatch batch) {
        int stripe = guard.enter();
        try {
            rejectAfterFailure();
            long putBytes = putBytes(batch);
            if (putBytes > 0 && !freeSpace.admits(putBytes) && needsSpace(batch) && !isAdmittedDelete(batch)) {
                throw freeSpace.rejection();
            }
            if (fence.isEmpty()) {
                journal.apply(batch.changes());
            } else {
                journal.apply(fence.keepingMarks(batch.changes()));
                fence.onApplied(batch.changes());
            }
            dropped.onApplied(batch.changes());
            if (freeSpace.isRejecting()) {
                dropped.places().onAppliedWhileFull(batch.changes());
            }
        } catch (RocksDBException e) {
            throw errors.translateWrite("applying a batch", e);
        } finally {
            guard.exit(stripe);
        }
    }

    private boolean isAdmittedDelete(WriteBatch batch) {
        return freeSpace.admitsDelete() && !StoredSize.addsValues(batch, this::readableRecord);
    }

    /** Returns null for a record that cannot be read. A read of its replica will report the failure. */
    private byte[] readableRecord(byte[] key) {
        try {
            return rocks.db().get(rocks.family(Space.RECORDS), rocks.readOptions(), key);
        } catch (RocksDBException e) {
            return null;
        }
    }

    private boolean drainJournalIfOpen() {
        int stripe = guard.tryEnterNow();
        if (stripe < 0) {
            return false;
        }
        try {
            return drainJournal();
        } finally {
            guard.exit(stripe);
        }
    }

    /**
     * Empties the journal and returns true on success. A failure loses no data, and the next write reports any disk
     * problem.
     */
    private boolean drainJournal() {
        try {
            rejectAfterFailure();
            journal.drain();
            return true;
        } catch (RocksDBException | StorageException e) {
            LOG.debug("could not empty the journal in {}", directory, e);
            return false;
        }
    }

    private void rejectAfterFailure() {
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

    /**
     * Returns false for a batch that a full disk must accept. Deletes free space. Puts into the meta space either
     * accompany deletes in other spaces, or hold state that a node must always be able to persist.
     */
    private static boolean needsSpace(WriteBatch batch) {
        return batch.changes().stream()
                .anyMatch(change -> change instanceof WriteBatch.PutEntry && change.space() != Space.META);
    }

    private static long putBytes(WriteBatch batch) {
        long bytes = 0;
        List<BatchOperation> changes = batch.changes();
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i) instanceof WriteBatch.PutEntry put) {
                bytes += 1L + put.keyLength() + put.valueLength();
            }
        }
        return bytes;
    }

    @Override
    public void sync(SyncCallback completion) {
        Objects.requireNonNull(completion, "completion");
        int stripe = guard.enter();
        try {
            if (!syncs.add(completion)) {
                throw guard.closedFailure();
            }
        } finally {
            guard.exit(stripe);
        }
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
            throw errors.translateSync("syncing the write-ahead log", e);
        } catch (IOException e) {
            throw errors.translateSync("updating the DURABLE file", e);
        }
    }

    @Override
    public void checkpoint(String directory) {
        int stripe = guard.enter();
        DataDirectory copy =
                new DataDirectory(Path.of(directory).toAbsolutePath().normalize());
        try (Checkpoint checkpoint = Checkpoint.create(rocks.db())) {
            copy.beginCheckpoint();
            // Read first: the list is deleted once its files have been rewritten.
            List<String> repaired = new RepairedTables(rocks.database()).names();
            checkpoint.createCheckpoint(copy.database().toString());
            for (String name : repaired) {
                new RepairedTables(copy.database()).add(copy.database().resolve(name));
            }
            copy.completeCheckpoint();
        } catch (RocksDBException e) {
            throw errors.translateWrite("writing a checkpoint", e);
        } catch (IOException e) {
            throw errors.translate("writing a checkpoint", e);
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public void close() {
        if (!closing.compareAndSet(false, true)) {
            awaitClosed();
            return;
        }
        try {
            damaged.stop();
            guard.close();
            watcher.close();
            // Check once more, so that closing does not write into a directory that has replaced this one.
            if (loss.failure() == null && !watcher.checkIntact()) {
                LOG.error("Detected while closing: {}", loss.failure().getMessage());
            }
            drainJournal();
            syncs.stop();
            StorageException failure = syncs.failure();
            if (failure != null) {
                LOG.error(
                        "the storage engine in {} is closing without a final sync, because an earlier sync failed",
                        directory);
            }
            for (RocksCursor cursor : cursors) {
                cursor.free();
            }
            if (failure == null && loss.failure() == null) {
                markClosed();
            }
            if (watcher.isReplaced()) {
                LOG.error(
                        "Another database has replaced the one in {}. The original stays open and its memory is not"
                                + " freed, because RocksDB would write into that directory on close; restart the"
                                + " process",
                        directory);
                resources.remove(rocks);
            }
            closeAll(resources);
        } finally {
            closed.countDown();
        }
    }

    /**
     * Marks the shutdown as clean. Runs while the directory lock is held, so no other engine can have opened the
     * directory.
     */
    private void markClosed() {
        try {
            openMarker.markClosed();
        } catch (IOException e) {
            LOG.warn("could not mark {} as closed; the next start will treat this shutdown as a crash", directory, e);
        }
    }

    /**
     * Waits for another thread to finish closing. The sync thread does not wait, because the closing thread is waiting
     * for it.
     */
    private void awaitClosed() {
        if (syncs.isCurrentThread()) {
            return;
        }
        boolean interrupted = false;
        while (closed.getCount() > 0) {
            try {
                closed.await();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeAll(Deque<AutoCloseable> resources) {
        while (!resources.isEmpty()) {
            AutoCloseable resource = resources.pop();
            try {
                resource.close();
            } catch (Exception e) {
                LOG.warn("could not close {}", resource, e);
            }
        }
    }
}
