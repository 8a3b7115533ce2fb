package io.whorl.storage.files;

import io.whorl.core.spi.Space;
import io.whorl.storage.directory.DiskBudget;
import io.whorl.storage.directory.SyncedFiles;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Reduces the table files and write-ahead logs of a database that may not open to what is still needed. A file has old and deleted
 * entries as well as current ones, so its content must not be served.
 */
public final class DatabaseFile {
    /** The name of the copy on which a table file is repaired. */
    public static final String REPAIR_COPY = "REPAIR-COPY";

    private static final String TABLE = ".sst";
    private static final String LOG = ".log";

    /** RocksDB ignores a log with this prefix, so it never replays an extract. */
    private static final String EXTRACT = "kept-";

    private static final String UNFINISHED = ".unfinished";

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
        /** @throws io.whorl.core.version.MalformedBytesException if the value is not one of this space */
        boolean isRedundant(Space space, byte[] key, byte[] value);
    }

    /** Returns the files of a database that have entries. */
    public static List<Path> list(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            return files.filter(file ->
                            Stream.of(TABLE, LOG, UNFINISHED, REPAIR_COPY).anyMatch(file.toString()::endsWith))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the highest sequence number in the intact parts of a database's logs and tables. The native library must be loaded. */
    public static long lastSequenceIn(Path database) throws IOException {
        long last = 0;
        for (Path file : list(database)) {
            String name = file.getFileName().toString();
            if (name.endsWith(LOG) && !name.startsWith(EXTRACT)) {
                last = Math.max(last, WalFile.lastSequenceIn(file));
            } else if (name.endsWith(TABLE)) {
                try (TableFile table = new TableFile(file)) {
                    last = Math.max(last, table.lastSequence());
                } catch (RocksDBException e) {
                    rethrowIoError(e); // A crash can leave an unfinished table.
                }
            }
        }
        return last;
    }

    /**
     * Deletes a file whose entries are all redundant. If only some are, replaces the file with its {@link FileExtract}, provided that
     * there is space for that. If the test throws, the file stays. The native library must be loaded.
     *
     * @throws IOException if the extract cannot be written, or the file cannot be read for another reason than damage to its content
     */
    public static FileVerdict reduce(Path file, EntryTest test) throws IOException {
        return reduce(file, test, file.toFile()::getUsableSpace);
    }

    static FileVerdict reduce(Path file, EntryTest test, LongSupplier freeBytes) throws IOException {
        FileExtract dryRun = new FileExtract(test, OutputStream.nullOutputStream());
        // The source of an unfinished extract still exists.
        if (!file.toString().endsWith(UNFINISHED)) {
            read(file, dryRun);
        }
        if (dryRun.verdict() == FileVerdict.REDUNDANT) {
            Files.deleteIfExists(file);
        } else if (dryRun.hasOmissions() && hasSpaceToReplace(file, dryRun.bytes(), freeBytes.getAsLong())) {
            return replace(file, test);
        }
        return dryRun.verdict();
    }

    /** An extract is not compressed, so it can be larger than its source. Only a smaller one may use the node's reserve. */
    private static boolean hasSpaceToReplace(Path file, long extractBytes, long free) throws IOException {
        long reserve = DiskBudget.of(file.getParent()).reserveBytes();
        return extractBytes <= (extractBytes < Files.size(file) ? free / 2 : free - reserve);
    }

    private static FileVerdict replace(Path file, EntryTest test) throws IOException {
        String name = file.getFileName().toString();
        Path target =
                name.startsWith(EXTRACT) ? file : file.resolveSibling(EXTRACT + name + (name.endsWith(LOG) ? "" : LOG));
        Path unfinished = Files.createTempFile(file.getParent(), EXTRACT, UNFINISHED);
        try {
            FileVerdict verdict = writeExtract(file, test, unfinished);
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            SyncedFiles.syncDirectory(file.getParent());
            if (!target.equals(file)) {
                Files.delete(file);
            }
            return verdict;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private static FileVerdict writeExtract(Path file, EntryTest test, Path target) throws IOException {
        try (FileOutputStream out = new FileOutputStream(target.toFile())) {
            OutputStream buffer = new BufferedOutputStream(out);
            FileExtract extract = new FileExtract(test, buffer);
            read(file, extract);
            buffer.flush();
            out.getFD().sync();
            return extract.verdict();
        }
    }

    private static void read(Path file, FileExtract extract) throws IOException {
        if (file.toString().endsWith(LOG)) {
            WalFile.read(file, extract);
            return;
        }
        try (TableFile table = new TableFile(file)) {
            table.read(extract);
        } catch (RocksDBException e) {
            rethrowIoError(e);
            SequentialTableReader.read(file, extract);
        }
    }

    /** Damage to a footer has various codes, so only this one shows that a later attempt may read more. */
    private static void rethrowIoError(RocksDBException e) throws IOException {
        if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
