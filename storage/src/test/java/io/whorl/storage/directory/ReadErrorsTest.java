package io.whorl.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class ReadErrorsTest {
    @TempDir
    Path database;

    @Test
    void a_read_that_fails_again_is_damage_unless_the_file_cannot_be_opened() throws IOException {
        // Most file systems answer this offset with an error, as they do a bad sector.
        RocksDBException error = new RocksDBException(
                "While pread offset " + (Long.MAX_VALUE - 1) + " len 10: rocks/000007.sst: Input/output error");
        assertThat(ReadErrors.repeats(error, database)).isFalse();

        Files.createFile(database.resolve("000007.sst"));

        assertThat(ReadErrors.repeats(error, database)).isTrue();
    }
}
