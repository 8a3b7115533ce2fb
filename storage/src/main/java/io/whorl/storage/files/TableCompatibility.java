package io.whorl.storage.files;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.storage.directory.SyncedFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.RocksDB;

/**
 * Keeps the table files readable for every supported version of RocksDB.
 *
 * <p>From version 11.1 on, the Java binding turns on {@code uniform_cv_threshold}, which sets a flag in some index
 * blocks, whatever the table format. Versions before 11 report such a block as corrupt, and the node would then remove
 * the records behind it. The engine therefore turns the option off, and does not let those versions open a database
 * that has files which were written with it.
 */
public final class TableCompatibility {
    /** Lists the table files that may have the flag, because the options file shows only the latest setting. */
    private static final String FLAGGED_TABLES = "NEEDS-ROCKSDB-11";

    private static final int FIRST_MAJOR_VERSION_WITH_FLAG = 11;
    private static final double OFF = -1;
    private static final Pattern OPTION_IS_ON = Pattern.compile("uniform_cv_threshold=\\d");
    private static final Pattern OPTIONS_FILE = Pattern.compile("OPTIONS-\\d+");
    public static final Pattern TABLE_FILE = Pattern.compile("\\d+\\.sst");

    private TableCompatibility() {}

    /** Turns the option off, if the loaded RocksDB has it. */
    public static void keepReadableByOlderVersions(BlockBasedTableConfig table) {
        try {
            BlockBasedTableConfig.class
                    .getMethod("setUniformCvThreshold", double.class)
                    .invoke(table, OFF);
        } catch (NoSuchMethodException e) {
            // This version never sets the flag.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("uniform_cv_threshold cannot be turned off in this RocksDB version", e);
        }
    }

    /**
     * Checks that the loaded RocksDB can read a database's table files. The caller holds the directory's lock.
     *
     * @throws StorageException of kind {@code UNUSABLE} if it may not; the database is unchanged in that case
     */
    public static void check(Path database, RocksDB.Version loaded) throws IOException {
        if (!Files.isDirectory(database)) {
            return;
        }
        List<String> flagged = flaggedTables(database);
        if (flagged.isEmpty()) {
            Files.deleteIfExists(database.resolve(FLAGGED_TABLES));
        } else if (loaded.getMajor() >= FIRST_MAJOR_VERSION_WITH_FLAG) {
            remember(database, flagged);
        } else {
            throw new StorageException(
                    StorageErrorType.UNUSABLE,
                    "the data directory " + database.getParent() + " has files of a newer RocksDB than the rocksdbjni "
                            + loaded + " that the application uses, which would mistake them for corrupt. The data was"
                            + " not changed. Use rocksdbjni 11.1 or newer in the application's build");
        }
    }

    /**
     * Returns true if an older version has emptied blocks of a file, and has not rewritten it yet. Such a file has fewer entries
     * than its properties state, which a compaction must not take for corruption.
     */
    public static boolean hasEditedTables(Path database) {
        try {
            return read(database.resolve("REPAIRED"))
                    .lines()
                    .anyMatch(name -> new File(database.toFile(), name).exists());
        } catch (IOException e) {
            return false;
        }
    }

    private static List<String> flaggedTables(Path database) throws IOException {
        List<String> tables = names(database, TABLE_FILE);
        Optional<String> options = names(database, OPTIONS_FILE).stream()
                .max(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        if (options.isPresent()
                && OPTION_IS_ON.matcher(read(database.resolve(options.get()))).find()) {
            return tables;
        }
        Path list = database.resolve(FLAGGED_TABLES);
        Set<String> listed = Files.exists(list) ? Set.copyOf(read(list).lines().toList()) : Set.of();
        return tables.stream().filter(listed::contains).toList();
    }

    private static void remember(Path database, List<String> flagged) throws IOException {
        byte[] lines = String.join("\n", flagged).getBytes(StandardCharsets.ISO_8859_1);
        SyncedFiles.replace(database.resolve(FLAGGED_TABLES), database.resolve(FLAGGED_TABLES + ".tmp"), lines);
    }

    private static List<String> names(Path database, Pattern pattern) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(pattern.asMatchPredicate())
                    .toList();
        }
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
