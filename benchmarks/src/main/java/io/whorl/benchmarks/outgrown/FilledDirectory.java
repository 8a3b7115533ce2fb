package io.whorl.benchmarks.outgrown;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch;
import io.whorl.storage.RocksMemory;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A data directory with the records of one bucket, which have the sizes of 100-byte values and compress to about half.
 *
 * <p>Writing keys in random order would spend most of its time on compactions. The keys are therefore written in a few
 * passes, each in key order and each with a tenth of the keys of the one before. RocksDB moves the files of a pass down
 * without rewriting them, and ends up with the shape that random writes give it: levels that each span all keys and
 * grow by a factor of ten.
 *
 * @param path the data directory
 * @param keys the number of keys
 */
record FilledDirectory(Path path, int keys) {
    private static final int PARTITIONS = 256;
    private static final int RECORD_BYTES = 128;
    private static final int RANDOM_RECORD_BYTES = 64;
    private static final int BATCH_KEYS = 1_000;
    private static final long MIB = 1 << 20;

    /** Of 1,000 keys, those below the first limit belong to the first pass, and so on. */
    private static final int[] PASS_LIMITS = {900, 990, 999, 1_000};

    private static final byte[] KEY_PREFIX = "user:".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] HEX_DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_DIGITS = 12;

    /** Writes the keys, unless an earlier run has written all of them. */
    void fill() throws IOException {
        Path marker = path.resolveSibling(path.getFileName() + ".filled");
        if (Files.exists(marker)) {
            return;
        }
        // With these write buffers, a flush writes a file of about the size that a compaction would.
        RocksMemory memory = RocksMemory.of(512 * MIB, 256 * MIB, 1);
        RocksOptions options = RocksOptions.defaults().withMaxTotalWalBytes(512 * MIB);
        for (int pass = 0; pass < PASS_LIMITS.length; pass++) {
            try (StorageEngine engine = RocksStorageEngine.open(path, options, memory)) {
                writePass(engine, pass == 0 ? 0 : PASS_LIMITS[pass - 1], PASS_LIMITS[pass]);
            }
        }
        Files.createFile(marker);
    }

    private void writePass(StorageEngine engine, int fromLot, int toLot) {
        WriteBatch batch = new WriteBatch();
        for (int index = 0; index < keys; index++) {
            long lot = Long.remainderUnsigned(mix(~index), 1_000);
            if (lot >= fromLot && lot < toLot) {
                batch.put(Space.RECORDS, key(index), record(index));
            }
            if (batch.changes().size() == BATCH_KEYS || index == keys - 1) {
                engine.apply(batch);
                batch = new WriteBatch();
            }
        }
    }

    /** Reads all table files, so that the operating system caches them if it has the memory. */
    void preload() throws IOException {
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(path.resolve("rocks"), "*.sst")) {
            for (Path table : tables) {
                Files.copy(table, OutputStream.nullOutputStream());
            }
        }
    }

    /** Returns the storage key with this index: bucket, partition and key. Keys ascend with their indexes. */
    byte[] key(int index) {
        int keysPerPartition = (keys + PARTITIONS - 1) / PARTITIONS;
        long spacing = (1L << 4 * KEY_DIGITS) / keysPerPartition;
        long number = index % keysPerPartition * spacing + Long.remainderUnsigned(mix(index), spacing);
        ByteBuffer key = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + KEY_PREFIX.length + KEY_DIGITS)
                .putLong(1)
                .putInt(index / keysPerPartition)
                .put(KEY_PREFIX);
        for (int digit = KEY_DIGITS - 1; digit >= 0; digit--) {
            key.put(HEX_DIGITS[(int) (number >>> 4 * digit) & 0xf]);
        }
        return key.array();
    }

    /** Returns a key that was not written, and that sorts right after the key with this index. */
    byte[] absentKey(int index) {
        byte[] key = key(index);
        key[key.length - 1] = 'x';
        return key;
    }

    private static byte[] record(int index) {
        ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES);
        while (record.position() < RANDOM_RECORD_BYTES) {
            record.putLong(mix((long) index * RECORD_BYTES + record.position()));
        }
        return record.array();
    }

    /** Scatters the bits of a number. */
    private static long mix(long number) {
        long mixed = (number + 1) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 32) * 0x9E3779B97F4A7C15L;
        return mixed ^ mixed >>> 29;
    }
}
