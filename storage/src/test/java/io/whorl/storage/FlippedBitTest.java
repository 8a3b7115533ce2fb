package io.whorl.storage;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch;
import io.whorl.storage.directory.DamageMarker;
import io.whorl.storage.files.FlippedBit;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.LiveFileMetaData;

class FlippedBitTest {
    private static final int KEYS = 12;

    @TempDir
    Path directory;

    @Test
    void corrects_a_bit_anywhere_in_a_file() throws Exception {
        Path file = writeFile(Space.META);
        byte[] intact = Files.readAllBytes(file);
        try (RocksHandles rocks =
                RocksHandles.open(file.getParent(), RocksOptions.defaults(), RocksMemory.defaults(), false)) {
            LiveFileMetaData table = rocks.db().getLiveFilesMetaData().get(0);
            for (int offset = 0; offset < intact.length; offset += offset < intact.length - 70 ? 19 : 1) {
                flip(file, offset, 1 << offset % 8);

                TableDamage damage = TableDamage.find(rocks, table).orElseThrow();
                assertThat(FlippedBit.correct(file, damage.error()))
                        .as("%d: %s", offset, damage)
                        .isTrue();
                assertThat(file).hasBinaryContent(intact);
            }
        }
    }

    /** XXH3 has an algorithm for each range of sizes. */
    @ParameterizedTest
    @ValueSource(ints = {60, 180, 300, 4_000})
    void corrects_a_block_of_any_size(int valueBytes) throws Exception {
        byte[] value = new byte[valueBytes];
        new SplittableRandom(1).nextBytes(value);
        flip(writeFile(new WriteBatch().put(Space.META, value(0), value)), 30, 1);

        try (StorageEngine engine = open()) {
            assertThat(engine.get(Space.META, value(0))).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @CsvSource({"META, 10", "META, -1", "META, -12", "META, -53", "RECORDS, -100", "RECORDS, -700", "DOTS, -45"})
    void a_start_loses_nothing(Space space, int offset) throws Exception {
        Path file = writeFile(space);
        flip(file, Math.floorMod(offset, Files.size(file)), 2);

        try (StorageEngine engine = open()) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(engine.get(space, StorageProcess.key(i))).isEqualTo(value(i));
            }
        }
    }

    @Test
    void a_start_finds_the_file_that_an_error_does_not_name() throws Exception {
        Path file = writeFile(Space.META);
        flip(file, Files.readString(file, StandardCharsets.ISO_8859_1).indexOf("column.family"), 16);

        try (StorageEngine engine = open()) {
            assertThat(engine.get(Space.META, StorageProcess.key(0))).isEqualTo(value(0));
        }
    }

    @Test
    void a_running_engine_reads_the_block_again() throws Exception {
        Path file = writeFile(Space.META);
        try (StorageEngine engine = open()) {
            flip(file, 10, 1);

            assertThatThrownBy(() -> engine.get(Space.META, StorageProcess.key(0)))
                    .hasMessageContaining("checksum");
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(engine.get(Space.META, StorageProcess.key(0)))
                            .isEqualTo(value(0)));
        }
    }

    @Test
    void greater_damage_is_left_alone_and_marked_while_it_lasts() throws Exception {
        Path file = writeFile(Space.META);
        DamageMarker marker = new DamageMarker(file.getParent());
        try (StorageEngine engine = open()) {
            flip(file, 10, 3);
            assertThatThrownBy(() -> engine.get(Space.META, StorageProcess.key(0)))
                    .hasMessageContaining("checksum");
        }
        assertThat(marker.table()).contains(file.getFileName().toString());

        marker.delete();
        open().close();
        assertThat(marker.table()).isPresent();

        flip(file, 10, 3);
        open().close();
        assertThat(marker.table()).isEmpty();
    }

    private Path writeFile(Space space) throws IOException {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < KEYS; i++) {
            batch.put(space, StorageProcess.key(i), value(i));
        }
        return writeFile(batch);
    }

    private Path writeFile(WriteBatch batch) throws IOException {
        try (StorageEngine engine = open()) {
            engine.apply(batch);
        }
        open().close();
        try (Stream<Path> files = Files.list(directory.resolve("rocks"))) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private StorageEngine open() {
        return RocksStorageEngine.open(directory, RocksOptions.defaults());
    }

    private static byte[] value(int number) {
        return new byte[] {(byte) number};
    }

    private static void flip(Path file, long offset, int mask) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int stored = bytes.read();
            bytes.seek(offset);
            bytes.write(stored ^ mask);
        }
    }
}
