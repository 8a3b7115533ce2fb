package io.whorl.storage.directory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code DURABLE}, which holds the sequence number of a batch that is known to be durable. It is used to
 * detect data loss during recovery.
 *
 * <p>RocksDB recovers the longest intact prefix of its WAL. It does not report whether the rest was a torn tail, which
 * any crash can leave, or had been synced. This file tells the two apart: after each sync, the engine writes the last
 * sequence number before that sync here. A database that recovers to a lower number has lost durable batches.
 *
 * <p>The number is written after the sync and is not synced itself, so it is never too high. After a power loss it may
 * be too low, which weakens the check but never causes a false alarm. The layout is the number (8 bytes) followed by
 * its CRC32C (4 bytes), both big endian.
 */
public final class DurableMarker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DurableMarker.class);
    private static final int BYTES = Long.BYTES + Integer.BYTES;

    private final RandomAccessFile handle;
    private final boolean existed;
    private long sequence;

    private DurableMarker(RandomAccessFile handle, boolean existed, long sequence) {
        this.handle = handle;
        this.existed = existed;
        this.sequence = sequence;
    }

    /** Opens the file, or creates it with sequence number zero. */
    public static DurableMarker open(Path file) throws IOException {
        boolean existed = Files.exists(file);
        // Not a FileChannel, because an interrupt would close it. See SyncedFiles.
        RandomAccessFile handle = new RandomAccessFile(file.toFile(), "rw");
        try {
            DurableMarker marker = new DurableMarker(handle, existed, existed ? read(handle, file) : 0);
            if (!existed) {
                marker.write(0);
                handle.getFD().sync();
            }
            return marker;
        } catch (IOException | RuntimeException e) {
            handle.close();
            throw e;
        }
    }

    /** Returns the file's sequence number, or empty if the file is missing or unreadable. */
    public static OptionalLong sequenceIn(Path file) {
        try (RandomAccessFile handle = new RandomAccessFile(file.toFile(), "r")) {
            return decode(handle);
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    private static long read(RandomAccessFile handle, Path file) throws IOException {
        OptionalLong number = decode(handle);
        if (number.isEmpty()) {
            LOG.warn(
                    "{} is corrupt and will be rewritten; this start cannot check whether synced batches were lost",
                    file);
        }
        return number.orElse(0);
    }

    private static OptionalLong decode(RandomAccessFile handle) throws IOException {
        byte[] bytes = new byte[BYTES];
        if (handle.length() >= BYTES) {
            handle.readFully(bytes);
            ByteBuffer fields = ByteBuffer.wrap(bytes);
            long number = fields.getLong();
            if (fields.getInt() == checksum(number) && number >= 0) {
                return OptionalLong.of(number);
            }
        }
        return OptionalLong.empty();
    }

    /** Returns true if the file already existed, which means that a database was created here before. */
    public boolean existed() {
        return existed;
    }

    /** Returns the last sequence number that was written, or zero if there is none. */
    public long sequence() {
        return sequence;
    }

    /** Records that all batches up to this sequence number are durable. Must not be called concurrently. */
    public void write(long number) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(number).putInt(checksum(number));
        handle.seek(0);
        handle.write(bytes.array());
        sequence = number;
    }

    private static int checksum(long number) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        handle.close();
    }
}
