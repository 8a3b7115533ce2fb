package io.whorl.storage;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.spi.WriteBatch.DeleteRange;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.storage.directory.DataDirectory;
import io.whorl.storage.directory.SetAsideDatabases;
import io.whorl.storage.files.TableFile;
import io.whorl.storage.files.TableFile.KeySpan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Finds the records in the key range of a table file that is beyond repair. A scan needs every file of its range, but a get
 * ends at the newest file that has its key. The keys are therefore collected from each file on its own.
 *
 * <p>That stays necessary after a salvage has deleted the range, because RocksDB still seeks in the damaged file. A restart
 * forgets which replicas were salvaged, so their next scan quarantines them again.
 */
final class UnscannableRecords {
    private final RocksHandles rocks;
    private final Set<Path> keptTables = new HashSet<>();

    /** The replicas whose salvage is about to delete their last range. */
    private final Set<ReplicaId> finishing = ConcurrentHashMap.newKeySet();

    /** For each salvaged replica, the files whose damage hides none of its records. */
    private final Map<ReplicaId, Set<Path>> salvaged = new ConcurrentHashMap<>();

    UnscannableRecords(RocksHandles rocks) {
        this.rocks = rocks;
    }

    /** See {@link RocksStorageEngine#prepareSalvage}. */
    synchronized List<byte[]> prepareSalvage(byte[] from, byte[] to, int maxKeys) throws IOException, RocksDBException {
        for (Path table : tables(from, to)) {
            try (TableFile file = new TableFile(table)) {
                // An intact file loses entries too, if the damaged one may have overwritten them.
                file.visitKeys(from, to, maxKeys, key -> rocks.db().get(rocks.family(Space.RECORDS), key, new byte[0]));
            } catch (RocksDBException e) {
                if (!TableFile.isCorruption(e)) {
                    throw e;
                }
                keep(table);
            }
        }
        List<byte[]> keys = keys(from, to, maxKeys, keptTables);
        if (keys.isEmpty()) {
            ReplicaKeys.replicaOf(from).ifPresent(finishing::add);
        }
        return keys;
    }

    void onApplied(List<BatchOperation> changes) {
        for (int i = 0; !finishing.isEmpty() && i < changes.size(); i++) {
            if (changes.get(i) instanceof DeleteRange range && range.space() == Space.RECORDS) {
                ReplicaKeys.replicaOf(range.from()).filter(finishing::remove).ifPresent(this::onSalvaged);
            }
        }
    }

    private synchronized void onSalvaged(ReplicaId replica) {
        salvaged.put(replica, Set.copyOf(keptTables));
    }

    /** Returns true if a range lies within one salvaged replica. */
    boolean isSalvaged(Space space, byte[] from, byte[] to) {
        return !salvaged.isEmpty()
                && space == Space.RECORDS
                && to != null
                && ReplicaKeys.replicaOf(from)
                        .filter(salvaged::containsKey)
                        .filter(replica ->
                                Arrays.compareUnsigned(to, ReplicaKeys.end(ReplicaKeys.replica(replica))) <= 0)
                        .isPresent();
    }

    /** Returns the first keys of a salvaged range, which may include deleted ones. */
    List<byte[]> salvagedKeys(byte[] from, byte[] to, int maxKeys) throws RocksDBException {
        return keys(from, to, maxKeys, salvaged.get(ReplicaKeys.replicaOf(from).orElseThrow()));
    }

    /** The memtables come first, so that a concurrent flush hides no key. */
    private List<byte[]> keys(byte[] from, byte[] to, int maxKeys, Set<Path> mayFail) throws RocksDBException {
        TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        try (ReadOptions memtables = new ReadOptions().setReadTier(ReadTier.MEMTABLE_TIER);
                RocksIterator buffered = rocks.db().newIterator(rocks.family(Space.RECORDS), memtables)) {
            for (buffered.seek(from); buffered.isValid() && keys.size() < maxKeys; buffered.next()) {
                keys.add(buffered.key());
            }
            buffered.status();
        }
        for (Path table : tables(from, to)) {
            try (TableFile file = new TableFile(table)) {
                file.visitKeys(from, to, maxKeys, keys::add);
            } catch (RocksDBException e) {
                if (!TableFile.isCorruption(e) || !mayFail.contains(table)) {
                    throw e;
                }
            }
        }
        return keys.headSet(to).stream().limit(maxKeys).toList();
    }

    private List<Path> tables(byte[] from, byte[] to) throws RocksDBException {
        return rocks.tables(RocksHandles.familyIndex(Space.RECORDS)).stream()
                .filter(table -> new KeySpan(from, to).overlaps(table.smallestKey(), table.largestKey()))
                .map(rocks::pathOf)
                .toList();
    }

    private void keep(Path table) throws IOException {
        if (!keptTables.contains(table)) {
            new SetAsideDatabases(new DataDirectory(rocks.database().getParent())).keepTable(table);
            keptTables.add(table);
        }
    }
}
