package io.whorl.storage;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch.PutEntry;
import io.whorl.core.store.StoredReplicas;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.storage.directory.DataDirectory;
import io.whorl.storage.directory.ReadErrors;
import io.whorl.storage.directory.SetAsideDatabases;
import io.whorl.storage.directory.SyncedFiles;
import io.whorl.storage.files.TableFile;
import io.whorl.storage.files.TableFile.KeySpan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the damaged blocks of one table file, and keeps every entry that can be read.
 *
 * <ol>
 *   <li>A copy of the file gets empty blocks instead of the damaged ones ({@link TableFile}).
 *   <li>The lost entries may have overwritten or deleted values in older files, which must not come back. Those are among
 *       the keys of the older files that the database cannot read. One synced batch deletes these keys, and quarantines
 *       every replica that may have had a lost entry.
 *   <li>The copy replaces the file, and is rewritten ({@link RepairedTables}). The original stays in {@link SetAsideDatabases},
 *       because the peers may lack a write of its damaged blocks.
 * </ol>
 *
 * <p>After a crash before the last step, the damage is found and repaired again.
 */
final class TableRepair implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableRepair.class);
    private static final byte[] NO_BYTES = {};
    private static final String COPY = "REPAIR-COPY";

    private final RocksHandles rocks;
    private final LiveFileMetaData table;
    private final Space space;
    private final Path file;
    private final Path copy;
    private List<KeySpan> spans;

    TableRepair(RocksHandles rocks, LiveFileMetaData table, Space space) {
        this.rocks = rocks;
        this.table = table;
        this.space = space;
        this.file = rocks.pathOf(table);
        this.copy = file.resolveSibling(COPY);
    }

    /** Deletes the copy that a crash has left. It takes the space that the next repair needs, and is never purged. */
    static void deleteCopy(Path database) throws IOException {
        Files.deleteIfExists(database.resolve(COPY));
    }

    /** Makes the copy, while the database is in use. Returns false if the file is not damaged. */
    boolean prepare() throws IOException, RocksDBException {
        ReadErrors.copyReadable(file, copy);
        try (TableFile repaired = new TableFile(copy);
                TableFile damaged = new TableFile(file)) {
            repaired.emptyDamagedBlocks();
            spans = damaged.unreadableSpans(repaired, new KeySpan(table.smallestKey(), table.largestKey()));
        }
        if (space != Space.HINTS && !spans.stream().allMatch(TableRepair::hasReplicaKey)) {
            throw new RocksDBException("the damaged keys belong to no replica that could be quarantined");
        }
        return !spans.isEmpty();
    }

    private static boolean hasReplicaKey(KeySpan span) {
        return ReplicaKeys.replicaOf(span.first()).isPresent()
                || ReplicaKeys.replicaOf(span.last()).isPresent();
    }

    /** Returns the replicas that may lose entries. Anti-entropy delivers the writes of lost hints. */
    List<ReplicaId> affectedReplicas(StorageEngine engine) {
        return space == Space.HINTS
                ? List.of()
                : StoredReplicas.all(engine).stream()
                        .filter(replica -> isAffected(replica) && !hasOnlyRegisters(engine, replica))
                        .toList();
    }

    /** Replaces the file. No other thread may use the database, which must not compact and must be reopened afterwards. */
    void install(StorageEngine engine, LossFence fence) throws IOException, RocksDBException {
        if (rocks.table(file.getFileName().toString()).isEmpty()) {
            return; // A compaction has found the blocks in the cache, and has replaced the file.
        }
        String reason = "damaged blocks were removed from " + file;
        try (WriteBatch batch = new WriteBatch();
                WriteOptions synced = new WriteOptions().setSync(true)) {
            deleteUnreadableKeys(batch);
            if (!isStillDamaged()) {
                LOG.warn("A damaged block of {} is readable again, and is kept. Check the disk and the memory", file);
                return;
            }
            new SetAsideDatabases(new DataDirectory(rocks.database().getParent())).keepTable(file);
            for (ReplicaId replica : affectedReplicas(engine)) {
                PutEntry mark = LossFence.quarantine(replica, reason);
                batch.put(rocks.family(Space.META), mark.key(), mark.value());
                batch.delete(rocks.family(Space.META), ReplicaKeys.origin(replica));
                fence.add(replica, reason);
            }
            rocks.db().write(synced, batch);
        }
        new RepairedTables(file.getParent()).add(file);
        rocks.closeUntilReopened(); // Windows does not replace an open file.
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        SyncedFiles.syncDirectory(file.getParent());
        LOG.warn("Removed the damaged blocks of {}", file);
    }

    /**
     * Damage in the operating system's cache ends when the page is evicted. The keys of that block are then not deleted,
     * so removing the block would bring their older values back.
     */
    private boolean isStillDamaged() throws RocksDBException {
        try (TableFile original = new TableFile(file)) {
            for (KeySpan span : spans) {
                if (!original.isDamagedIn(span)) {
                    return false;
                }
            }
            return true;
        }
    }

    private static boolean hasOnlyRegisters(StorageEngine engine, ReplicaId replica) {
        return engine.get(Space.META, ReplicaKeys.promise(replica)) != null
                && engine.get(Space.META, ReplicaKeys.used(replica)) == null;
    }

    private boolean isAffected(ReplicaId replica) {
        byte[] prefix = ReplicaKeys.replica(replica);
        return spans.stream().anyMatch(span -> span.overlaps(prefix, ReplicaKeys.end(prefix)));
    }

    private void deleteUnreadableKeys(WriteBatch batch) throws RocksDBException {
        for (LiveFileMetaData older : olderTables()) {
            for (KeySpan span : spans) {
                if (span.overlaps(older.smallestKey(), older.largestKey())) {
                    try (TableFile keys = new TableFile(rocks.pathOf(older))) {
                        keys.visitKeys(span, key -> deleteIfUnreadable(key, batch));
                    }
                }
            }
        }
    }

    /** The damaged file may have been moved to another level since its repair began. */
    private List<LiveFileMetaData> olderTables() {
        int level = rocks.table(file.getFileName().toString()).orElseThrow().level();
        return rocks.db().getLiveFilesMetaData().stream()
                .filter(other -> Arrays.equals(other.columnFamilyName(), table.columnFamilyName()))
                .filter(other -> !other.fileName().equals(table.fileName()))
                .filter(other -> other.level() > level || (level == 0 && other.smallestSeqno() <= table.largestSeqno()))
                .toList();
    }

    private void deleteIfUnreadable(byte[] key, WriteBatch batch) throws RocksDBException {
        try {
            rocks.db().get(rocks.family(space), key, NO_BYTES);
        } catch (RocksDBException e) {
            if (!TableFile.isCorruption(e)) {
                throw e;
            }
            batch.delete(rocks.family(space), key);
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(copy);
    }
}
