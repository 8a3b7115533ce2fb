package io.whorl.storage.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import io.whorl.storage.directory.DiskBudget;
import io.whorl.storage.files.DatabaseFile.FileVerdict;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

class DatabaseFileTest {
    private static final int KEYS = 100;

    @TempDir
    Path directory;

    private final Set<Integer> found = new TreeSet<>();

    /** Some values span several blocks of a log, and some can be compressed. */
    private static byte[] value(int key) {
        byte[] value = new byte[key % 25 == 0 ? 70_000 : 3_000];
        new SplittableRandom(key).nextBytes(value);
        if (key % 10 == 3) {
            Arrays.fill(value, 500, 2_500, (byte) 7);
        }
        return ChecksumEnvelope.seal((byte) 1, value);
    }

    /** Returns the log or the table with the records. */
    private Path write(String suffix) throws IOException {
        Path copy = directory.resolve("1" + suffix);
        try (RocksStorageEngine engine = open()) {
            for (byte key = 0; key < KEYS; key++) {
                engine.apply(new WriteBatch()
                        .delete(Space.META, new byte[] {key})
                        .deleteRange(Space.HINTS, new byte[] {1}, new byte[] {2})
                        .put(Space.RECORDS, new byte[] {key, -1, 0}, value(key)));
            }
            if (suffix.equals(".log")) {
                return Files.copy(largest(suffix), copy);
            }
        }
        open().close();
        return Files.copy(largest(suffix), copy);
    }

    private RocksStorageEngine open() {
        return RocksStorageEngine.open(directory.resolve("data"), RocksOptions.defaults());
    }

    private Path largest(String suffix) throws IOException {
        return DatabaseFile.list(directory.resolve("data/rocks")).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
    }

    private Path onlyFile() throws IOException {
        assertThat(DatabaseFile.list(directory)).hasSize(1);
        return DatabaseFile.list(directory).get(0);
    }

    private FileVerdict reduce(IntPredicate isNeeded) throws IOException {
        found.clear();
        return DatabaseFile.reduce(onlyFile(), (space, key, value) -> {
            if (space != Space.RECORDS) {
                return true;
            }
            assertThat(value).isEqualTo(value(key[0]));
            found.add((int) key[0]);
            return !isNeeded.test(key[0]);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".sst"})
    void a_file_shrinks_to_the_entries_that_are_still_needed(String suffix) throws IOException {
        Path file = write(suffix);
        assertThat(reduce(key -> true)).isEqualTo(FileVerdict.NEEDED);
        assertThat(found).hasSize(KEYS);
        assertThat(file).exists();

        assertThat(reduce(key -> key == 25 || key == 99)).isEqualTo(FileVerdict.NEEDED);
        assertThat(reduce(key -> key == 99)).isEqualTo(FileVerdict.NEEDED);
        assertThat(found).containsExactly(25, 99);
        assertThat(Files.size(onlyFile())).isLessThan(3_100);

        assertThat(reduce(key -> false)).isEqualTo(FileVerdict.REDUNDANT);
        assertThat(DatabaseFile.list(directory)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".sst"})
    void entries_after_damaged_places_are_tested_and_the_damaged_bytes_stay(String suffix) throws IOException {
        Path file = write(suffix);
        byte[] bytes = Files.readAllBytes(file);
        for (int key : new int[] {0, 1, 60, 99}) {
            bytes[text(bytes).indexOf(text(value(key)).substring(100, 116))] ^= 3;
        }
        Files.write(file, bytes);

        assertThat(reduce(key -> key == 70)).isEqualTo(FileVerdict.NEEDED);
        Set<Integer> readable = Set.copyOf(found);
        assertThat(readable).hasSizeBetween(KEYS - 7, KEYS - 4);
        assertThat(reduce(key -> false)).isEqualTo(FileVerdict.PARTLY_UNREADABLE);
        assertThat(found).containsExactly(70);

        String kept = text(Files.readAllBytes(onlyFile()));
        for (int key = 0; key < KEYS; key++) {
            assertThat(kept.contains(text(value(key)).substring(200, 216)))
                    .as("key %d is kept", key)
                    .isNotEqualTo(readable.contains(key));
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void a_table_is_read_whichever_part_after_its_data_is_damaged() throws Exception {
        Path file = write(".sst");
        byte[] bytes = Files.readAllBytes(file);
        int dataBytes;
        try (TableFile table = new TableFile(file)) {
            dataBytes = (int) table.dataBytes();
        }
        for (int offset = dataBytes; offset < bytes.length; offset += 199) {
            byte[] overwritten = bytes.clone();
            overwritten[offset] ^= 3;
            for (byte[] damaged : List.of(overwritten, Arrays.copyOf(bytes, offset))) {
                Files.delete(onlyFile());
                Files.write(file, damaged);

                assertThat(reduce(key -> key == 99)).isEqualTo(FileVerdict.NEEDED);
                assertThat(found).hasSize(KEYS);
                assertThat(Files.size(onlyFile())).isLessThan(10_000);
            }
        }
    }

    @Test
    void the_rest_of_a_truncated_table_is_unreadable_but_an_io_error_is_no_verdict() throws IOException {
        Path file = write(".sst");
        byte[] bytes = Files.readAllBytes(file);
        for (int length : new int[] {100_000, 10, 0}) {
            Files.write(file, Arrays.copyOf(bytes, length));
            assertThat(reduce(key -> false)).isEqualTo(FileVerdict.PARTLY_UNREADABLE);
            Files.delete(onlyFile());
        }

        assertThatThrownBy(() -> DatabaseFile.reduce(file, (space, key, value) -> true))
                .isInstanceOf(IOException.class);
    }

    @Test
    void a_table_that_does_not_open_may_have_hints_or_registers() throws IOException {
        Path file = write(".sst");
        byte[] truncated = Arrays.copyOf(Files.readAllBytes(file), 100_000);
        for (Space needed : List.of(Space.HINTS, Space.META)) {
            Files.write(file, truncated);
            assertThat(DatabaseFile.reduce(file, (space, key, value) -> space != needed))
                    .isEqualTo(FileVerdict.NEEDED);
        }
    }

    @Test
    void a_file_stays_until_there_is_space_for_its_extract() throws IOException {
        Path file = write(".sst");
        long reserve = DiskBudget.of(directory).reserveBytes();

        DatabaseFile.reduce(file, (space, key, value) -> key[0] == 1, () -> reserve);
        assertThat(file).as("a table whose extract is larger").exists();
        DatabaseFile.reduce(file, (space, key, value) -> key[0] != 1, () -> 5_000);
        assertThat(file).exists();

        DatabaseFile.reduce(file, (space, key, value) -> key[0] != 1, () -> 7_000);
        assertThat(onlyFile()).hasFileName("kept-1.sst.log");
    }

    @Test
    void an_interrupted_reduction_leaves_the_file_as_it_was() throws IOException {
        byte[] bytes = Files.readAllBytes(write(".sst"));

        assertThatThrownBy(() -> reduce(key -> {
                    if (key == 50 && found.size() == KEYS) {
                        throw new CancellationException();
                    }
                    return key % 2 == 0;
                }))
                .isInstanceOf(CancellationException.class);
        Files.write(directory.resolve("kept-1.unfinished"), bytes);
        DatabaseFile.reduce(DatabaseFile.list(directory).get(1), (space, key, value) -> false);

        assertThat(onlyFile()).hasBinaryContent(bytes);
    }

    @Test
    void a_malformed_entry_keeps_only_itself() throws IOException {
        write(".sst");

        reduce(key -> key == 7 && ChecksumEnvelope.open((byte) 2, value(key)).length == 0);

        reduce(key -> true);
        assertThat(found).containsExactly(7);
    }

    @Test
    void the_dots_in_a_page_of_the_journal_are_tested() throws IOException {
        try (RocksStorageEngine engine = open()) {
            engine.allowJournal();
            engine.apply(new WriteBatch()
                    .delete(Space.DOTS, new byte[] {9})
                    .put(Space.DOTS, new byte[JournalPage.KEY_BYTES], new byte[] {7}));
            Files.copy(largest(".log"), directory.resolve("1.log"));
        }

        assertThat(DatabaseFile.reduce(onlyFile(), (space, key, value) -> space != Space.DOTS || value[0] != 7))
                .isEqualTo(FileVerdict.NEEDED);
    }

    /** The batches end at every distance from the end of a block that needs padding or an empty fragment. */
    @Test
    void rocksdb_reads_the_format_of_an_extract() throws Exception {
        open().close();
        Path plain = directory.resolve("plain");
        try (Options options = new Options().setCreateIfMissing(true)) {
            RocksDB.open(options, plain.toString()).close();
            try (OutputStream out =
                    Files.newOutputStream(DatabaseFile.list(plain).get(0))) {
                WalWriter log = new WalWriter(out);
                for (byte key = 0; key < 40; key++) {
                    log.putLogData(new byte[WalFile.BLOCK_BYTES - (int) (log.bytes() % WalFile.BLOCK_BYTES) - key]);
                    log.put(0, new byte[] {key}, value(key));
                }
            }
            try (RocksDB database = RocksDB.openReadOnly(options, plain.toString())) {
                for (byte key = 0; key < 40; key++) {
                    assertThat(database.get(new byte[] {key})).isEqualTo(value(key));
                }
            }
        }
    }
}
