package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** The ways in which a file of a data directory is damaged. */
enum FileDamage {
    FLIPPED_BIT,
    OVERWRITTEN,
    TRUNCATED,
    DELETED;

    /** Table files occur several times, because they have most of a disk's bytes. */
    private static final List<String> KINDS = List.of(
            ".*sst", ".*sst", ".*sst", ".*sst", ".*sst", ".*\\.log", "MANIFEST-.*", "CURRENT|OPTIONS-.*", "[A-Z-]+");

    /** Damages a random file in a random way, and returns a description. */
    static String inflictOnAny(Path directory, SplittableRandom random) throws IOException {
        while (true) {
            List<Path> files = files(directory, KINDS.get(random.nextInt(KINDS.size())));
            FileDamage damage = random.nextInt(4) == 0 ? FLIPPED_BIT : values()[random.nextInt(values().length)];
            if (files.isEmpty()) {
                continue;
            }
            Path file = files.get((int) (random.nextDouble() * files.size()));
            long size = file.toFile().length();
            // A table's index, filter and footer are at its end.
            long offset =
                    size - 1 - (long) (random.nextDouble() * (random.nextBoolean() ? size : Math.min(size, 1_500)));
            // The version in FORMAT is spared, because a higher one must be rejected.
            if (offset >= 0 && damage.inflict(file, file.endsWith("FORMAT") ? 0 : offset)) {
                return damage + " " + directory.relativize(file) + " at " + offset + " of " + size;
            }
        }
    }

    /** Deletes a random table file, or inflicts other damage if there is none. */
    static String deleteAnyTable(Path directory, SplittableRandom random) throws IOException {
        List<Path> tables = files(directory, ".*sst");
        Path table = tables.isEmpty() ? null : tables.get(random.nextInt(tables.size()));
        return table != null && DELETED.inflict(table, 0)
                ? DELETED + " " + directory.relativize(table)
                : inflictOnAny(directory, random);
    }

    /** Returns false if a running node has deleted the file. */
    boolean inflict(Path path, long offset) throws IOException {
        if (this == DELETED) {
            return Files.deleteIfExists(path);
        }
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            if (this == TRUNCATED) {
                file.truncate(offset);
                return true;
            }
            ByteBuffer bytes = ByteBuffer.allocate(this == FLIPPED_BIT ? 1 : 16);
            file.read(bytes, offset);
            for (int i = 0; i < bytes.position(); i++) {
                bytes.put(i, (byte) (bytes.get(i) ^ (this == FLIPPED_BIT ? 1 << offset % 8 : 0xa5)));
            }
            file.write(bytes.flip(), offset);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Returns the entries of a data directory and of its database whose names match a pattern. */
    static List<Path> files(Path directory, String pattern) {
        return Stream.of(directory, directory.resolve("rocks"))
                .flatMap(parent -> Stream.ofNullable(parent.toFile().listFiles()))
                .flatMap(Arrays::stream)
                .filter(file -> file.getName().matches(pattern))
                .map(File::toPath)
                .sorted()
                .toList();
    }

    static String content(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // The node has just deleted the file.
        }
    }

    /** Asserts that a directory has no damaged table file in its database. */
    static void assertGone(Path directory) {
        assertThat(files(directory, "DAMAGED|REPAIR.*")).isEmpty();
        for (Path table : files(directory, ".*sst")) {
            try (Options options = new Options();
                    SstFileReader reader = new SstFileReader(options)) {
                reader.open(table.toString());
                reader.verifyChecksum();
            } catch (RocksDBException e) {
                throw new AssertionError(table + " cannot be read", e);
            }
        }
    }
}
