package io.whorl.storage.files;

import io.whorl.core.spi.Space;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.MalformedBytesException;
import io.whorl.storage.files.DatabaseFile.EntryTest;
import io.whorl.storage.files.DatabaseFile.FileVerdict;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Map;

/**
 * Receives the content of a {@link DatabaseFile}, and writes the needed entries and the unreadable bytes as a write-ahead log. In
 * that format, the extract can be reduced again, and RocksDB's tools print it.
 */
final class FileExtract {
    /** RocksDB's ids of the column families follow {@code RocksHandles.families}: the journal, and then the spaces. */
    private static final int JOURNAL_FAMILY = 0;

    private static final Space[] SPACES = Space.values();
    private static final int COPY_BYTES = 64 << 10;

    private final EntryTest test;
    private final WalWriter log;
    private boolean hasNeededEntry;
    private boolean hasUnreadableBytes;
    private boolean hasOmissions;

    FileExtract(EntryTest test, OutputStream out) {
        this.test = test;
        this.log = new WalWriter(out);
    }

    FileVerdict verdict() {
        if (hasNeededEntry) {
            return FileVerdict.NEEDED;
        }
        return hasUnreadableBytes ? FileVerdict.PARTLY_UNREADABLE : FileVerdict.REDUNDANT;
    }

    /** Returns true if an entry was redundant. */
    boolean hasOmissions() {
        return hasOmissions;
    }

    long bytes() {
        return log.bytes();
    }

    /** A malformed entry is kept, because a newer version may have written it. */
    void addEntry(long family, byte[] key, byte[] value) throws IOException {
        if (!tryAdd(family, key, value)) {
            keep(family, key, value);
        }
    }

    /**
     * Adds an entry whose column family is unknown, to each family in which it is well-formed. A wrong guess at worst keeps a
     * redundant entry.
     */
    void addEntryOfAnyFamily(byte[] key, byte[] value) throws IOException {
        if (value.length == 0) {
            hasOmissions = true; // Marks and index entries are derived from the records.
        } else if (!isSealed(value)) {
            addUnreadable(key);
            addUnreadable(value);
        } else if (key.length == Long.BYTES && key[0] == 0) {
            tryAdd(JOURNAL_FAMILY, key, value);
        } else {
            tryAdd(familyOf(Space.HINTS), key, value);
            tryAdd(familyOf(Space.META), key, value);
            if (!tryAdd(familyOf(Space.RECORDS), key, value) && key.length == JournalPage.KEY_BYTES) {
                tryAdd(familyOf(Space.DOTS), key, value);
            }
        }
    }

    private static boolean isSealed(byte[] value) {
        try {
            ChecksumEnvelope.reader(value[0], value);
            return true;
        } catch (MalformedBytesException e) {
            return false;
        }
    }

    private static int familyOf(Space space) {
        return space.ordinal() + 1;
    }

    /** Returns false if the entry is malformed. */
    private boolean tryAdd(long family, byte[] key, byte[] value) throws IOException {
        try {
            if (family == JOURNAL_FAMILY) {
                for (Map.Entry<byte[], byte[]> dot : new JournalPage(0, value).addedEntries()) {
                    addEntry(familyOf(Space.DOTS), dot.getKey(), dot.getValue());
                }
            } else if (test.isRedundant(SPACES[(int) family - 1], key, value)) {
                hasOmissions = true;
            } else {
                keep(family, key, value);
            }
            return true;
        } catch (MalformedBytesException | IllegalArgumentException e) {
            return false;
        }
    }

    private void keep(long family, byte[] key, byte[] value) throws IOException {
        hasNeededEntry = true;
        log.put(family, key, value);
    }

    void addUnreadable(byte[] bytes) throws IOException {
        hasUnreadableBytes = true;
        log.putLogData(bytes);
    }

    /** Adds the bytes of a file from {@code start} to {@code end}, exclusive. */
    void addUnreadable(Path file, long start, long end) throws IOException {
        hasUnreadableBytes = true;
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(start);
            for (long left = end - start; left > 0; left -= COPY_BYTES) {
                byte[] bytes = new byte[(int) Math.min(left, COPY_BYTES)];
                in.readFully(bytes);
                addUnreadable(bytes);
            }
        }
    }
}
