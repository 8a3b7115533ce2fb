package io.whorl.storage;

import io.whorl.core.spi.Space;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Reads the table files and write-ahead logs of a database that may not open. A file has old and deleted entries as well as
 * current ones, so its content can show that it is needed, but must not be served.
 */
public final class DatabaseFile {
    private static final Space[] SPACES = Space.values();
    private static final String TABLE = ".sst";
    private static final String LOG = ".log";

    private DatabaseFile() {}

    /** What the examination of a file has found. */
    public enum FileVerdict {
        /** Every entry is redundant. */
        REDUNDANT,
        /** Every entry that can be read is redundant. */
        PARTLY_UNREADABLE,
        /** An entry is not redundant. */
        NEEDED
    }

    /** Decides whether an entry may be given up. */
    public interface EntryTest {
        boolean isRedundant(Space space, byte[] key, byte[] value);
    }

    /** The same for RocksDB's id of a column family, which follows the order of {@link RocksHandles#families}. */
    interface FamilyEntryTest {
        boolean isRedundant(long family, byte[] key, byte[] value);
    }

    /** Returns the files of a database that have entries. */
    public static List<Path> list(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            return files.filter(file ->
                            file.toString().endsWith(TABLE) || file.toString().endsWith(LOG))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Tests the entries of a file, including those in pages of the journal, until one is needed. The native library must be loaded.
     *
     * @throws IOException if the file cannot be read for another reason than damage to its content
     */
    public static FileVerdict examine(Path file, EntryTest test) throws IOException {
        FamilyEntryTest byFamily = (family, key, value) -> family == 0
                ? new JournalPage(0, value)
                        .allEntriesMatch((dot, changedKey) -> test.isRedundant(Space.DOTS, dot, changedKey))
                : test.isRedundant(SPACES[(int) family - 1], key, value);
        if (file.toString().endsWith(LOG)) {
            return WalFile.examine(file, byFamily);
        }
        FileVerdict verdict = examineTable(file, byFamily);
        return verdict == FileVerdict.PARTLY_UNREADABLE && hasNeededEntryAfterDamage(file, byFamily)
                ? FileVerdict.NEEDED
                : verdict;
    }

    private static FileVerdict examineTable(Path file, FamilyEntryTest test) throws IOException {
        try (TableFile table = new TableFile(file)) {
            return table.allEntriesMatch(test) ? FileVerdict.REDUNDANT : FileVerdict.NEEDED;
        } catch (RocksDBException e) {
            rethrowIoError(e);
            return FileVerdict.PARTLY_UNREADABLE;
        }
    }

    /** RocksDB does not read past a damaged block. A copy that a crash leaves behind is one more table file to examine. */
    private static boolean hasNeededEntryAfterDamage(Path file, FamilyEntryTest test) throws IOException {
        try {
            new TableFile(file).close();
        } catch (RocksDBException e) {
            rethrowIoError(e);
            return false;
        }
        if (file.toFile().getUsableSpace() < Files.size(file)) {
            throw new IOException("reading past its damage needs " + Files.size(file) + " free bytes for a copy");
        }
        Path copy = Files.createTempFile(file.getParent(), "copy-", TABLE);
        try {
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            try (TableFile table = new TableFile(copy)) {
                table.emptyDamagedBlocks();
            } catch (RocksDBException e) {
                rethrowIoError(e);
            }
            return examineTable(copy, test) == FileVerdict.NEEDED;
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    /** Damage to a footer has various codes, so only this one shows that a later attempt may read more. */
    private static void rethrowIoError(RocksDBException e) throws IOException {
        if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
