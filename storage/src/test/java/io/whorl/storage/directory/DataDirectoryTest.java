package io.whorl.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.SymbolicLinks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"000004.log", "000004.sst"})
    void a_database_with_a_write_is_not_deleted_as_incomplete(String name) throws IOException {
        DataDirectory data = new DataDirectory(directory);
        Path file = Files.write(Files.createDirectory(data.database()).resolve(name), new byte[1]);

        assertThat(data.deleteIncompleteDatabase()).isFalse();
        assertThat(file).exists();
    }

    @Test
    void a_deletion_follows_no_link(@TempDir Path other) throws IOException {
        DataDirectory data = new DataDirectory(directory);
        Path file = Files.createFile(other.resolve("000004.sst"));
        SymbolicLinks.create(Files.createDirectory(data.repairCopy()).resolve("link"), other);

        data.deleteRepairCopy();

        assertThat(data.repairCopy()).doesNotExist();
        assertThat(file).exists();
    }
}
