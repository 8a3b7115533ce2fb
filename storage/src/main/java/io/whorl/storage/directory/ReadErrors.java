package io.whorl.storage.directory;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;

/** Recognizes sectors that cannot be read. That is how a disk reports damage, and how btrfs and ZFS report a wrong checksum. */
public final class ReadErrors {

    /** RocksDB's part of the message, which is not localized ({@code env/io_posix.cc}). */
    private static final Pattern FAILED_READ = Pattern.compile(
            "While (?:pread offset (\\d+) len (\\d+)|reading file sequentially): .*?/(\\d+\\.(?:sst|log)|MANIFEST-\\d+|CURRENT|IDENTITY): ");

    private static final int SECTOR_BYTES = 4 << 10;

    private ReadErrors() {}

    /** Returns true if RocksDB has failed to read from an open file. */
    public static boolean isFailedRead(RocksDBException error) {
        return FAILED_READ.matcher(String.valueOf(error.getMessage())).find();
    }

    /** Returns true if RocksDB has failed to read from a file of this database, and a second read fails too. */
    public static boolean repeats(RocksDBException error, Path database) {
        Matcher read = FAILED_READ.matcher(String.valueOf(error.getMessage()));
        if (!read.find()) {
            return false;
        }
        try (RandomAccessFile in =
                new RandomAccessFile(database.resolve(read.group(3)).toFile(), "r")) {
            long offset = read.group(1) == null ? 0 : Long.parseLong(read.group(1));
            long end = read.group(2) == null ? in.length() : offset + Long.parseLong(read.group(2));
            byte[] sector = new byte[SECTOR_BYTES];
            in.seek(offset);
            for (long left = end - offset; left > 0; left -= SECTOR_BYTES) {
                in.read(sector, 0, (int) Math.min(SECTOR_BYTES, left));
            }
            return offset > in.length();
        } catch (IOException e) {
            return !(e instanceof FileNotFoundException);
        }
    }
}
