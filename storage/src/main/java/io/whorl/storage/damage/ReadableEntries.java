package io.whorl.storage.damage;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.store.StoredReplicas;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.version.ByteKey;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Finds the entries of a damaged column family that can still be read, and the replicas that lose the others.
 *
 * <p>A scan needs every file of its range, but a get ends at the newest file that has its key. Where the scan has a gap, the
 * keys are therefore collected from each file on its own. All values come from the database, so one that a lost entry may have
 * overwritten or deleted does not come back.
 */
final class ReadableEntries {
    /** May receive an entry more than once. */
    interface ReadableEntrySink {
        void accept(byte[] key, byte[] value) throws RocksDBException;
    }

    private final RepairableDatabase rocks;
    private final Space space;
    private final ReadableEntrySink sink;
    private final List<ReplicaId> replicas;
    private final Set<ReplicaId> affected = new TreeSet<>();

    ReadableEntries(RepairableDatabase rocks, StorageEngine engine, Space space, ReadableEntrySink sink) {
        this.rocks = rocks;
        this.space = space;
        this.sink = sink;
        this.replicas = StoredReplicas.all(engine).stream()
                .filter(replica -> !hasOnlyRegisters(engine, replica))
                .toList();
    }

    private static boolean hasOnlyRegisters(StorageEngine engine, ReplicaId replica) {
        return engine.get(Space.META, ReplicaKeys.promise(replica)) != null
                && engine.get(Space.META, ReplicaKeys.used(replica)) == null;
    }

    /** Returns the replicas that may have unreadable entries in the spans that were read. */
    List<ReplicaId> affectedReplicas() {
        return List.copyOf(affected);
    }

    /** Passes the readable entries of a span to the sink. */
    void read(KeySpan span) throws RocksDBException {
        try (ReadOptions all = new ReadOptions().setFillCache(false);
                ReadOptions memtables = new ReadOptions().setReadTier(ReadTier.MEMTABLE_TIER)) {
            for (KeySpan gap : scanWith(all).scan(span, (key, entry) -> sink.accept(key, entry.value()))) {
                scanWith(memtables).scan(gap, (key, entry) -> get(key));
                for (LiveFileMetaData table : rocks.tables(space)) {
                    getKeysOf(table, gap.intersect(KeySpan.of(table)));
                }
            }
        }
    }

    private SkippingScan<RocksIterator> scanWith(ReadOptions options) {
        return new SkippingScan<>(() -> rocks.db().newIterator(rocks.family(space), options), RocksIterator::key);
    }

    private void getKeysOf(LiveFileMetaData table, KeySpan span) throws RocksDBException {
        if (!span.isEmpty()) {
            for (KeySpan lost : TableFile.scan(rocks.pathOf(table), span, (key, entry) -> get(key))) {
                onLost(lost);
            }
        }
    }

    private void get(byte[] key) throws RocksDBException {
        byte[] value = null;
        try {
            value = rocks.db().get(rocks.family(space), key);
        } catch (RocksDBException e) {
            TableFile.requireCorruption(e);
            if (ReplicaKeys.replicaOf(key).filter(affected::contains).isEmpty()) {
                onLost(new KeySpan(key, key));
            }
        }
        if (value != null) {
            sink.accept(key, value);
        }
    }

    private void onLost(KeySpan span) throws RocksDBException {
        if (space == Space.HINTS) {
            return; // Anti-entropy delivers the writes of lost hints.
        }
        if (replicas.isEmpty() && ReplicaKeys.replicaOf(span.first()).isEmpty()) {
            throw new RocksDBException("the damaged keys belong to no replica that could be quarantined");
        }
        for (ReplicaId replica : replicas) {
            byte[] prefix = ReplicaKeys.replica(replica);
            if (!span.intersect(new KeySpan(prefix, ByteKey.endOfPrefix(prefix)))
                    .isEmpty()) {
                affected.add(replica);
            }
        }
    }
}
