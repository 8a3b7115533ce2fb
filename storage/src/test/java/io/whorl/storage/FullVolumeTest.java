package io.whorl.storage;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.WriteBatch;
import io.whorl.support.SmallVolume;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** Fills a real volume in a child process, and checks that the engine makes room by itself. */
@Tag("slow")
class FullVolumeTest {
    private static final int VOLUME_MIB = 96;
    private static final int VALUE_BYTES = 8 << 10;

    /** The number of values that take three quarters of the volume. */
    private static final int VALUES = (VOLUME_MIB << 20) / VALUE_BYTES * 3 / 4;

    @ParameterizedTest
    @ValueSource(strings = {"deletes", "drops", "foreign-file", "no-byte-left", "snapshot"})
    void a_full_volume_accepts_puts_again(String scenario, @TempDir Path volume) throws Exception {
        Process process = StorageProcess.start(
                FullVolumeTest.class, SmallVolume.mountedAt(volume, VOLUME_MIB), List.of(), scenario, volume);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    public static void main(String[] arguments) throws IOException, RocksDBException {
        System.setErr(System.out);
        Path volume = Path.of(arguments[1]);
        if (arguments[0].equals("snapshot")) {
            writeCompactedFiles(volume.resolve("data"));
        }
        try (StorageEngine engine = RocksStorageEngine.open(volume.resolve("data"), RocksOptions.defaults())) {
            switch (arguments[0]) {
                case "deletes" -> deleteKeys(engine);
                case "drops" -> dropRanges(engine);
                case "foreign-file" -> blockPurge(engine, volume.resolve("foreign"));
                case "no-byte-left" -> failLogAndFlush(engine, volume.resolve("foreign"));
                case "snapshot" -> purgeUnderSnapshot(engine, volume);
                default -> throw new IllegalArgumentException(arguments[0]);
            }
        }
    }

    private static void deleteKeys(StorageEngine engine) {
        int stored = fill(engine);
        for (int i = 0; i < stored; i += 3) {
            applyWhenAccepted(
                    engine, new WriteBatch().delete(Space.RECORDS, key(i)).put(Space.DOTS, key(i), key(i)));
        }
        refill(engine, stored, number -> number % 3 == 0);
    }

    /** Drops every fourth of 64 replicas, as a node does when another one joins. */
    private static void dropRanges(StorageEngine engine) {
        int stored = fill(engine);
        for (byte replica = 0; replica < 64; replica += 4) {
            engine.apply(new WriteBatch()
                    .deleteRange(Space.RECORDS, new byte[] {replica}, new byte[] {(byte) (replica + 1)}));
        }
        refill(engine, stored, number -> number % 4 == 0);
    }

    private static void blockPurge(StorageEngine engine, Path foreign) throws IOException {
        List<StorageException> reports = new CopyOnWriteArrayList<>();
        engine.onFailure(reports::add);
        engine.apply(new WriteBatch().put(Space.RECORDS, key(0), new byte[200 << 10]));
        try (var out = Files.newOutputStream(foreign)) {
            while (foreign.toFile().getUsableSpace() > 256 << 10) {
                out.write(new byte[32 << 10]);
            }
        }
        await("a report").untilAsserted(() -> assertThat(reports).isNotEmpty());
        assertThat(reports.get(0)).matches(StorageException::isFull).hasMessageContaining("cannot be removed");
        assertThat(engine.purgeObstacle()).isPresent();

        Files.delete(foreign);
        putWhenAccepted(engine, 0);
        await("the purge").until(() -> engine.purgeObstacle().isEmpty());
    }

    /** Leaves RocksDB no compaction of its own, which would take space under a snapshot too. */
    private static void writeCompactedFiles(Path directory) throws RocksDBException {
        try (StorageEngine engine = RocksStorageEngine.open(directory, RocksOptions.defaults())) {
            for (int i = 0; i < VALUES / 2; i++) {
                putWhenAccepted(engine, i);
            }
        }
        try (RocksHandles rocks =
                RocksHandles.open(directory.resolve("rocks"), RocksOptions.defaults(), RocksMemory.defaults(), false)) {
            rocks.db().compactRange(rocks.family(Space.RECORDS));
        }
    }

    /** Hard links keep the space of the table files, as a snapshot does. */
    private static void purgeUnderSnapshot(StorageEngine engine, Path volume) throws IOException {
        int stored = VALUES / 2;
        for (int i = 0; i < 64; i++) {
            putWhenAccepted(engine, stored + i);
        }
        engine.checkpoint(volume.resolve("snapshot").toString());
        try (var out = Files.newOutputStream(volume.resolve("foreign"))) {
            while (volume.toFile().getUsableSpace() > 15 << 20) {
                out.write(new byte[32 << 10]);
            }
        }

        await("the suspension")
                .untilAsserted(
                        () -> assertThat(engine.purgeObstacle().orElse("")).contains("snapshots"));
        assertThat(volume.toFile().getUsableSpace()).isGreaterThan(1 << 20);

        for (File file : volume.resolve("snapshot/rocks").toFile().listFiles()) {
            Files.delete(file.toPath());
        }
        await("the purge").until(() -> engine.purgeObstacle().isEmpty());
        putWhenAccepted(engine, 0);
    }

    /** The first write after a full memtable starts a new log and a flush. RocksDB does not resume if both fail. */
    private static void failLogAndFlush(StorageEngine engine, Path foreign) throws IOException {
        byte[] large = new byte[1 << 20];
        engine.apply(new WriteBatch().put(Space.META, key(0), large));
        assertThatThrownBy(() -> {
                    try (var out = Files.newOutputStream(foreign)) {
                        while (true) {
                            out.write(large);
                        }
                    }
                })
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> engine.apply(new WriteBatch().put(Space.META, key(1), new byte[4 << 20])))
                .hasMessageContaining("no space is left");
        await("the purge").until(() -> engine.purgeObstacle().isPresent());

        Files.delete(foreign);

        await("space").until(engine::hasSpace);
        engine.apply(put(2));
        assertThat(engine.get(Space.META, key(0))).isEqualTo(large);
        assertThat(engine.get(Space.META, key(1))).isNull();
    }

    /** Returns the number of values that were stored. */
    private static int fill(StorageEngine engine) {
        int stored = 0;
        while (stored < VALUES) {
            putWhenAccepted(engine, stored++);
        }
        while (apply(engine, put(stored))) {
            stored++;
        }
        return stored;
    }

    private static void refill(StorageEngine engine, int stored, IntPredicate isDeleted) {
        int end = stored + VALUES / 8;
        for (int i = stored; i < end; i++) {
            putWhenAccepted(engine, i);
        }
        for (int i = 0; i < end; i++) {
            assertThat(engine.get(Space.RECORDS, key(i))).isEqualTo(i < stored && isDeleted.test(i) ? null : value(i));
        }
    }

    private static void putWhenAccepted(StorageEngine engine, int number) {
        applyWhenAccepted(engine, put(number));
    }

    /** Even a delete may have to wait, while a compaction takes the reserve. */
    private static void applyWhenAccepted(StorageEngine engine, WriteBatch batch) {
        if (!apply(engine, batch)) {
            await("space").until(() -> apply(engine, batch));
        }
    }

    private static WriteBatch put(int number) {
        return new WriteBatch().put(Space.RECORDS, key(number), value(number));
    }

    private static boolean apply(StorageEngine engine, WriteBatch batch) {
        try {
            engine.apply(batch);
            return true;
        } catch (StorageException e) {
            assertThat(e).as("RocksDB itself never runs out of space").hasMessageContaining("must stay free");
            return false;
        }
    }

    private static byte[] key(int number) {
        return new byte[] {(byte) (number % 64), (byte) number, (byte) (number >> 8)};
    }

    private static byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }
}
