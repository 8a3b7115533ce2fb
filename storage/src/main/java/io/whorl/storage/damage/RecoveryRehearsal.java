package io.whorl.storage.damage;

import io.whorl.storage.directory.DataDirectory;
import io.whorl.storage.directory.DurableMarker;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.DBOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;

/**
 * Recovers a database in read-only mode first, which changes no file. A real recovery stops at the first damaged record of the
 * log, and then deletes the log with all later batches. It also deletes the tables that a truncated manifest does not name.
 */
public final class RecoveryRehearsal {

    private RecoveryRehearsal() {}

    /**
     * Throws if a recovery would lose synced batches, or if a table file is missing or short. Without paranoid checks, a file
     * that a repair can replace only has to exist.
     *
     * @param minSequence a sequence number that has to be recovered even if it was not synced
     * @return the table files
     */
    public static List<LiveFileMetaData> run(
            Path database, long minSequence, DBOptions options, List<ColumnFamilyDescriptor> families)
            throws RocksDBException {
        if (!options.paranoidChecks()) {
            requireIntactLogAndMetadata(database, minSequence, options, families);
        }
        OptionalLong durable = DurableMarker.sequenceIn(new DataDirectory(database.getParent()).durableMarker());
        long required = Math.max(minSequence, durable.orElse(0));
        List<LiveFileMetaData> tables;
        try (DBOptions rehearsing = new DBOptions(options)) {
            if (durable.isEmpty()) {
                // Any batch may have been synced, so only the torn end that a crash leaves is tolerated.
                rehearsing.setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords);
            }
            // Closing the database closes the handles of its column families too.
            try (RocksDB db = RocksDB.openReadOnly(rehearsing, database.toString(), families, new ArrayList<>())) {
                if (db.getLatestSequenceNumber() < required) {
                    throw TableFile.corruption(
                            "the log (rocks/*.log) or the manifest has lost batches that had been synced");
                }
                tables = db.getLiveFilesMetaData();
                requireTables(database, tables, options.paranoidChecks());
            }
        }
        // An older version protects its recovery with hard links, and leaves them behind if it is killed.
        File[] links = database.toFile().listFiles((parent, name) -> name.startsWith("unrecovered-"));
        Stream.ofNullable(links).flatMap(Arrays::stream).forEach(File::delete);
        return tables;
    }

    /** Without paranoid checks, a recovery would skip a damaged record of the log, and apply the batches that follow it. */
    private static void requireIntactLogAndMetadata(
            Path database, long minSequence, DBOptions lenient, List<ColumnFamilyDescriptor> families)
            throws RocksDBException {
        List<ColumnFamilyDescriptor> metadata = families.stream()
                .filter(family -> !TableDamage.peersCanRestore(family.getName()))
                .toList();
        try (DBOptions strict = new DBOptions(lenient)
                .setParanoidChecks(true)
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)) {
            run(database, minSequence, strict, metadata);
        }
    }

    /** RocksDB itself checks only the files that it opens in advance. */
    private static void requireTables(Path database, List<LiveFileMetaData> tables, boolean mustBeWhole)
            throws RocksDBException {
        for (LiveFileMetaData table : tables) {
            File file = new File(database.toFile(), table.fileName());
            if (mustBeWhole ? file.length() < table.size() : !file.exists()) {
                throw TableFile.corruption(file + " is missing, or shorter than its " + table.size() + " bytes");
            }
        }
    }
}
