package io.whorl.storage.damage;

import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import io.whorl.storage.directory.SealedFile;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The file {@code SEAL}, with the checksum of RocksDB's manifest as it was when the database had been opened.
 *
 * <p>RocksDB takes a manifest without its end for the result of a crash: it opens an earlier state, and deletes the newer
 * table files. The loss of a later record shows as a missing table file or a gap in the chain of WAL files, but that chain
 * begins anew at each start.
 */
public final class ManifestSeal {
    private static final String FILE = "SEAL";
    private static final int MAX_NAME_BYTES = 64;

    private ManifestSeal() {}

    /** Seals the synced part of an open database's manifest. */
    public static void write(Path database, RocksDB db) throws RocksDBException {
        RocksDB.LiveFiles live = db.getLiveFiles(false);
        for (String file : live.files) {
            String name = file.replace("/", "");
            if (name.startsWith("MANIFEST-")) {
                int length = Math.toIntExact(live.manifestFileSize);
                checksum(database.resolve(name), length)
                        .ifPresent(sum -> SealedFile.write(
                                database.resolve(FILE),
                                new ByteWriter().text(name).i32(length).i64(sum)));
            }
        }
    }

    /** Throws if the current manifest is older than the sealed one, or is that one and has changed. RocksDB reports a missing one. */
    public static void check(Path database) throws RocksDBException {
        ByteReader seal = SealedFile.read(database.resolve(FILE)).orElse(null);
        if (seal == null) {
            return;
        }
        String name = seal.text();
        String current = read(database.resolve("CURRENT"), MAX_NAME_BYTES)
                .map(line -> new String(line, StandardCharsets.US_ASCII).strip())
                .orElse("");
        if (current.matches("MANIFEST-\\d{1,18}") && numberOf(current) < numberOf(name)) {
            throw TableFile.corruption("CURRENT names " + current + ", which is older than " + name
                    + " and lacks records that had been synced");
        }
        Optional<Long> sum = checksum(database.resolve(name), seal.i32());
        if (current.equals(name) && sum.isPresent() && sum.get() != seal.i64()) {
            throw TableFile.corruption(name + " has lost records that had been synced");
        }
    }

    private static long numberOf(String manifest) {
        return Long.parseLong(manifest.substring(manifest.indexOf('-') + 1));
    }

    private static Optional<Long> checksum(Path file, int length) {
        return read(file, length).map(bytes -> {
            CRC32C crc = new CRC32C();
            crc.update(bytes);
            return crc.getValue();
        });
    }

    private static Optional<byte[]> read(Path file, int maxBytes) {
        try (FileInputStream in = new FileInputStream(file.toFile())) {
            return Optional.of(in.readNBytes(maxBytes));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
