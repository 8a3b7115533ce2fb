package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

class OpenDatabaseTest {
    @TempDir
    Path directory;

    private OpenDatabase database;

    @BeforeEach
    void open() throws RocksDBException {
        database = OpenDatabase.open(directory, RocksOptions.defaults(), RocksMemory.defaults());
        // The flush starts another log file, but this write keeps the current one in use.
        write(Space.RECORDS);
        write(Space.META);
        flush(Space.META);
        assertThat(database.watcher().checkIntact()).isTrue();
    }

    @AfterEach
    void close() {
        database.close();
    }

    @EnabledOnOs(
            value = {OS.LINUX, OS.MAC},
            disabledReason = "Windows does not delete open files")
    @ParameterizedTest
    @ValueSource(strings = {"FORMAT", "DURABLE", "OPENED", "CURRENT", ".sst", ".log"})
    void the_loss_of_a_file_in_use_is_reported_and_stops_all_flushes(String suffix) throws IOException {
        Path oldest;
        try (Stream<Path> files = Files.walk(directory)) {
            oldest = files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        Files.delete(oldest);

        assertThat(database.watcher().checkIntact()).isFalse();
        assertThat(database.loss().failure())
                .hasMessageContaining(oldest.getFileName().toString());
        assertThatThrownBy(() -> flush(Space.RECORDS))
                .isInstanceOfSatisfying(
                        RocksDBException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.ShutdownInProgress));
    }

    private void write(Space space) throws RocksDBException {
        database.rocks().db().put(database.rocks().family(space), new byte[] {1}, new byte[] {1});
    }

    private void flush(Space space) throws RocksDBException {
        try (FlushOptions options = new FlushOptions()) {
            database.rocks().db().flush(options, database.rocks().family(space));
        }
    }
}
