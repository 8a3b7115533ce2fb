package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.storage.files.FlippedBit;
import io.whorl.storage.files.TableFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/**
 * The first damage in a table file.
 *
 * @param error RocksDB's report, which names the file
 * @param isRemovable true for a data block whose entries the peers can restore, which is left to a {@link TableRepair}
 */
record TableDamage(RocksDBException error, boolean isRemovable) {
    private static final Pattern TABLE_NAME = Pattern.compile("\\d+\\.sst\\b");

    /** Returns the name of the table file in which an error has found damage, if any. */
    static Optional<String> tableOf(RocksDBException error) {
        Matcher name = TABLE_NAME.matcher(String.valueOf(error.getMessage()));
        return TableFile.isCorruption(error) && name.find() ? Optional.of(name.group()) : Optional.empty();
    }

    /** Like {@link #tableOf(RocksDBException)}, but searches the database for damage that RocksDB reports without a name. */
    static Optional<String> tableOf(RocksDBException error, Path database) {
        if (!TableFile.isCorruption(error)) {
            return Optional.empty();
        }
        return tableOf(error)
                .or(() -> Stream.ofNullable(database.toFile().list())
                        .flatMap(Arrays::stream)
                        .filter(TABLE_NAME.asMatchPredicate())
                        .filter(name -> FlippedBit.hasDamagedProperties(database.resolve(name)))
                        .findAny());
    }

    /** Returns false for the meta space and the journal, which hold votes, promises and other state of this node alone. */
    static boolean peersCanRestore(LiveFileMetaData table) {
        return RocksHandles.spaceOf(table).filter(space -> space != Space.META).isPresent();
    }

    /**
     * Reads a whole file, and returns empty if it is intact.
     *
     * @throws RocksDBException on an I/O error, also if a compaction has deleted the file
     */
    static Optional<TableDamage> find(RocksHandles rocks, LiveFileMetaData table) throws RocksDBException {
        Path path = rocks.pathOf(table);
        long dataBytes = 0;
        try (TableFile file = new TableFile(path)) {
            dataBytes = file.dataBytes();
            file.verify();
            return Optional.empty();
        } catch (RocksDBException e) {
            if (!TableFile.isCorruption(e)) {
                throw e;
            }
            Matcher block = TableFile.MISMATCH.matcher(String.valueOf(e.getMessage()));
            boolean isData = block.find() && Long.parseLong(block.group(3)) < dataBytes;
            RocksDBException named =
                    tableOf(e).isPresent() ? e : new RocksDBException(e.getMessage() + " in " + path, e.getStatus());
            return Optional.of(new TableDamage(named, isData && peersCanRestore(table)));
        }
    }
}
