package io.whorl.storage.damage;

import io.whorl.core.spi.Space;
import io.whorl.storage.directory.ReadErrors;
import io.whorl.storage.files.RocksNames;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/** Finds out which table file is damaged. */
final class TableDamage {
    private static final Pattern TABLE_NAME = Pattern.compile("\\d+\\.sst\\b");

    private TableDamage() {}

    /** Returns the name of the table file in which an error has found damage, if any. */
    static Optional<String> tableOf(RocksDBException error) {
        Matcher name = TABLE_NAME.matcher(String.valueOf(error.getMessage()));
        return TableFile.isCorruption(error) && name.find() ? Optional.of(name.group()) : Optional.empty();
    }

    /** Like {@link #tableOf(RocksDBException)}, but searches the database for damage that RocksDB reports without a name. */
    static Optional<String> tableOf(RocksDBException error, RepairableDatabase rocks) {
        if (!TableFile.isCorruption(error) || !rocks.isOpen()) {
            return Optional.empty();
        }
        return tableOf(error)
                .or(() -> rocks.db().getLiveFilesMetaData().stream()
                        .map(rocks::pathOf)
                        .filter(TableDamage::failsToOpen)
                        .map(table -> table.getFileName().toString())
                        .findAny());
    }

    static boolean failsToOpen(Path table) {
        try {
            TableFile.verify(table, false);
            return false;
        } catch (RocksDBException e) {
            return TableFile.isCorruption(e);
        }
    }

    /** Returns false for the meta space and the journal, which hold votes, promises and other state of this node alone. */
    static boolean peersCanRestore(LiveFileMetaData table) {
        return peersCanRestore(table.columnFamilyName());
    }

    static boolean peersCanRestore(byte[] familyName) {
        return RocksNames.spaceOf(familyName)
                .filter(space -> space != Space.META)
                .isPresent();
    }

    /**
     * Reads a whole file, and returns RocksDB's report of its first damage, which names the file.
     *
     * @throws RocksDBException on another I/O error, also if a compaction has deleted the file
     */
    static Optional<RocksDBException> find(RepairableDatabase rocks, LiveFileMetaData table) throws RocksDBException {
        Path path = rocks.pathOf(table);
        try {
            TableFile.verify(path, true);
            return Optional.empty();
        } catch (RocksDBException e) {
            boolean isUnreadable = ReadErrors.isFailedRead(e);
            if (!TableFile.isCorruption(e) || (isUnreadable && !ReadErrors.repeats(e, rocks.database()))) {
                throw e;
            }
            return Optional.of(
                    tableOf(e).isPresent() ? e : new RocksDBException(e.getMessage() + " in " + path, e.getStatus()));
        }
    }
}
