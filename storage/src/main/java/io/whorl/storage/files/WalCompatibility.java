package io.whorl.storage.files;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Properties;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;

/**
 * Prevents an old RocksDB version from opening WAL files that it would destroy.
 *
 * <p>With the option {@value #OPTION}, each WAL file after the first begins with a record that describes its
 * predecessor. RocksDB 9.7 to 9.10 lack the option. They can mistake that record for corruption, stop recovery there,
 * and delete the WAL files with all writes in them.
 */
public final class WalCompatibility {
    private static final String OPTION = "track_and_verify_wals";

    /** A WAL record begins with a checksum (4 bytes), a length (2 bytes) and a type (1 byte). */
    private static final int TYPE_OFFSET = 6;

    /** RocksDB's {@code kPredecessorWALInfoType}, in {@code db/log_format.h}. */
    private static final int PREDECESSOR_RECORD = 130;

    private WalCompatibility() {}

    /**
     * Returns new options that chain the WAL files, or null if the loaded RocksDB does not support that. The caller
     * must close the options.
     */
    static DBOptions chainingOptions() {
        return chainingOptions(new Properties());
    }

    /** Like {@link #chainingOptions()}, with further options. */
    public static DBOptions chainingOptions(Properties others) {
        // The Java binding has no setter for this option.
        Properties properties = new Properties();
        properties.putAll(others);
        properties.setProperty(OPTION, "true");
        return DBOptions.getDBOptionsFromProps(properties);
    }

    /**
     * Checks that the loaded RocksDB can safely open a database. Does not modify any file.
     *
     * @throws StorageException of kind {@code UNUSABLE} if the database has chained WAL files and the loaded RocksDB
     *     does not support them
     */
    public static void check(Path database) throws IOException {
        try (DBOptions options = chainingOptions()) {
            if (options == null) {
                requireUnchained(database, RocksDB.rocksdbVersion());
            }
        }
    }

    public static void requireUnchained(Path database, RocksDB.Version loaded) throws IOException {
        if (!Files.isDirectory(database)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(database)) {
            for (Path file : files) {
                if (showsChaining(file)) {
                    throw new StorageException(
                            StorageErrorType.UNUSABLE,
                            "the data directory " + database.getParent()
                                    + " was written by a newer RocksDB than the rocksdbjni " + loaded
                                    + " that the application uses, which would destroy its latest writes. No file"
                                    + " was changed."
                                    + " Use rocksdbjni 10.10 or newer in the application's build");
                }
            }
        }
    }

    /**
     * Returns true if the file shows that WAL chaining is on. WAL files are checked as well as options files, because
     * RocksDB also opens a database whose options file is missing.
     */
    private static boolean showsChaining(Path file) throws IOException {
        String name = file.getFileName().toString();
        try {
            if (name.startsWith("OPTIONS-")) {
                return Files.readString(file, StandardCharsets.ISO_8859_1).contains(OPTION + "=true");
            }
            return name.endsWith(".log") && firstRecordType(file) == PREDECESSOR_RECORD;
        } catch (NoSuchFileException e) {
            return false; // Another node has the directory open, which the directory lock reports.
        }
    }

    private static int firstRecordType(Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            byte[] header = in.readNBytes(TYPE_OFFSET + 1);
            return header.length > TYPE_OFFSET ? Byte.toUnsignedInt(header[TYPE_OFFSET]) : -1;
        }
    }
}
