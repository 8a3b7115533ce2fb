package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.storage.DatabaseFile.FileVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatabaseFileTest {
    private static final int KEYS = 100;

    @TempDir
    Path directory;

    private final Set<Integer> found = new TreeSet<>();

    /** Returns the log or the table with the records, some of which span several blocks of the log. */
    private Path write(String suffix) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        Path copy = directory.resolve("1" + suffix);
        try (RocksStorageEngine engine = open()) {
            for (byte key = 0; key < KEYS; key++) {
                byte[] value = new byte[key % 25 == 0 ? 70_000 : 3_000];
                random.nextBytes(value);
                engine.apply(new WriteBatch()
                        .delete(Space.META, new byte[] {key})
                        .deleteRange(Space.HINTS, new byte[] {1}, new byte[] {2})
                        .put(Space.RECORDS, new byte[] {key}, value));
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

    private FileVerdict examine(Path file, int neededKey) throws IOException {
        return DatabaseFile.examine(file, (space, key, value) -> {
            assertThat(space).isEqualTo(Space.RECORDS);
            found.add((int) key[0]);
            return key[0] != neededKey;
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".sst"})
    void every_entry_is_tested(String suffix) throws IOException {
        Path file = write(suffix);

        assertThat(examine(file, -1)).isEqualTo(FileVerdict.REDUNDANT);
        assertThat(found).hasSize(KEYS);
        assertThat(examine(file, KEYS - 1)).isEqualTo(FileVerdict.NEEDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".sst"})
    void entries_between_and_after_damaged_places_are_tested(String suffix) throws IOException {
        Path file = write(suffix);
        byte[] bytes = Files.readAllBytes(file);
        bytes[40_000] ^= 3;
        bytes[400_000] ^= 3;
        Files.write(file, bytes);

        assertThat(examine(file, -1)).isEqualTo(FileVerdict.PARTLY_UNREADABLE);
        assertThat(found).hasSizeBetween(KEYS - 10, KEYS - 2);
        assertThat(examine(file, 30)).isEqualTo(FileVerdict.NEEDED);
        assertThat(file).hasBinaryContent(bytes);
        assertThat(DatabaseFile.list(directory)).containsExactly(file);
    }

    @Test
    void a_truncated_table_is_unreadable_but_an_io_error_is_no_verdict() throws IOException {
        Path file = write(".sst");
        FileTime untouched = FileTime.fromMillis(1_000_000);
        Files.setLastModifiedTime(directory, untouched);
        for (int length : new int[] {100_000, 10, 0}) {
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));
            assertThat(examine(file, -1)).isEqualTo(FileVerdict.PARTLY_UNREADABLE);
        }
        assertThat(Files.getLastModifiedTime(directory)).as("no copy is made").isEqualTo(untouched);

        Files.delete(file);
        assertThatThrownBy(() -> examine(file, -1)).isInstanceOf(IOException.class);
    }

    @Test
    void the_dots_in_a_page_of_the_journal_are_tested() throws IOException {
        try (RocksStorageEngine engine = open()) {
            engine.allowJournal();
            engine.apply(new WriteBatch()
                    .delete(Space.DOTS, new byte[] {9})
                    .put(Space.DOTS, new byte[JournalPage.KEY_BYTES], new byte[] {7}));

            assertThat(DatabaseFile.examine(
                            largest(".log"), (space, key, value) -> space != Space.DOTS || value[0] != 7))
                    .isEqualTo(FileVerdict.NEEDED);
        }
    }
}
