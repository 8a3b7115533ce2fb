package io.whorl.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.Status.Code;
import org.rocksdb.Status.SubCode;

/** Checks how errors are classified, regardless of the language of the operating system's messages. */
class StorageErrorTranslatorTest {
    @TempDir
    Path directory;

    @BeforeEach
    void write_the_format_file() throws IOException {
        Files.writeString(directory.resolve("FORMAT"), "whorl-storage-format 1\n");
    }

    @Test
    void recognizes_a_full_disk_by_its_status_code() {
        assertThat(failure(SubCode.NoSpace, "Auf dem Gerät ist kein Speicherplatz mehr verfügbar"))
                .isEqualTo(StorageErrorType.FULL);
    }

    @Test
    void reports_an_exceeded_quota_as_a_full_disk() {
        assertThat(failure(SubCode.None, "Disk quota exceeded")).isEqualTo(StorageErrorType.FULL);
        assertThat(failure(SubCode.None, "Der zugewiesene Plattenplatz (Quota) ist überschritten"))
                .isEqualTo(StorageErrorType.FULL);
        assertThat(new StorageErrorTranslator(directory)
                        .translate("writing", new IOException("Débordement du quota d'espace disque")))
                .satisfies(failure -> assertThat(failure.isFull()).isTrue());
    }

    /** Every write to {@code /dev/full} fails, as it would with an exceeded quota. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void recognizes_an_exceeded_quota_in_any_language_by_probing() throws IOException {
        String japanese = "ディスク使用量制限を超過しました";
        assertThat(failure(SubCode.None, japanese)).isEqualTo(StorageErrorType.IO);
        Path probe = directory.resolve(StorageErrorTranslator.PROBE);
        assertThat(probe).doesNotExist();
        Files.createSymbolicLink(probe, Path.of("/dev/full"));
        assertThat(failure(SubCode.None, japanese)).isEqualTo(StorageErrorType.FULL);
        Files.createSymbolicLink(probe, Path.of("/dev/full"));
        assertThat(new StorageErrorTranslator(directory)
                        .translate("writing", new IOException("Przekroczony limit dyskowy")))
                .satisfies(failure -> assertThat(failure.isFull()).isTrue());
        assertThat(directory.resolve("FORMAT")).hasContent("whorl-storage-format 1\n");
    }

    @Test
    void ignores_the_word_quota_in_the_directory_name() throws IOException {
        Path quota = Files.createDirectory(directory.resolve("quota"));
        StorageException failure = new StorageErrorTranslator(quota)
                .translate("writing", exception(SubCode.None, quota + "/rocks/1.log: Input/output error"));
        assertThat(failure.kind()).isEqualTo(StorageErrorType.IO);
    }

    @Test
    void reports_a_missing_file_as_corruption_only_while_opening() {
        String message = "Datei oder Verzeichnis nicht gefunden";
        assertThat(failure(SubCode.Undefined, message)).isEqualTo(StorageErrorType.IO);
        assertThat(new StorageErrorTranslator(directory)
                        .translateOpen(exception(SubCode.Undefined, message))
                        .kind())
                .isEqualTo(StorageErrorType.CORRUPTION);
    }

    @Test
    void reports_a_failed_read_as_corruption_only_if_it_repeats() throws IOException {
        Path table =
                Files.write(Files.createDirectory(directory.resolve("rocks")).resolve("000007.sst"), new byte[100]);
        String message = "While pread offset 50 len 10: " + directory + "/rocks/000007.sst: Eingabe-/Ausgabefehler";
        assertThat(failure(SubCode.None, message)).isEqualTo(StorageErrorType.IO);

        Files.write(table, new byte[10]);
        assertThat(failure(SubCode.None, message)).isEqualTo(StorageErrorType.CORRUPTION);
    }

    @Test
    void does_not_blame_the_disk_for_too_many_open_files() {
        assertThat(new StorageErrorTranslator(directory)
                        .translate("writing", exception(SubCode.None, "Too many open files")))
                .hasMessageContaining("ulimit -n")
                .hasMessageNotContaining("check the disk");
        assertThat(new StorageErrorTranslator(directory)
                        .translate("writing", exception(SubCode.None, "Input/output error")))
                .hasMessageContaining("check the disk");
    }

    @Test
    void no_repair_begins_for_a_failed_read_of_a_file_that_a_compaction_has_deleted() {
        String message = "While pread offset 50 len 10: " + directory + "/rocks/000007.sst: Input/output error";
        StorageErrorTranslator errors = new StorageErrorTranslator(directory, damage -> true);

        assertThat(errors.translate("reading", exception(SubCode.None, message)).kind())
                .isEqualTo(StorageErrorType.IO);
    }

    /** A node continues after an error of the kind {@code FULL}. */
    @Test
    void a_failed_sync_is_fatal_even_if_the_disk_is_only_full() {
        StorageErrorTranslator errors = new StorageErrorTranslator(directory);
        RocksDBException full = exception(SubCode.NoSpace, "No space left on device");

        assertThat(List.of(errors.translateSync("syncing", full), errors.fatalLackOfSpace("syncing", full)))
                .extracting(StorageException::kind)
                .containsOnly(StorageErrorType.IO);
    }

    private StorageErrorType failure(SubCode code, String message) {
        return new StorageErrorTranslator(directory)
                .translate("writing", exception(code, message))
                .kind();
    }

    private static RocksDBException exception(SubCode code, String message) {
        return new RocksDBException(message, new Status(Code.IOError, code, message));
    }
}
