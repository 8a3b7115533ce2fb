package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.api.WriteOptions;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.storage.ClosedDirectory;
import io.whorl.support.JavaCommand;
import io.whorl.support.SmallVolume;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** Replaces a database that takes most of its volume. The cluster runs in a child process, which has that small volume. */
@Tag("slow")
class RebuildOnFullDiskTest {
    private static final int VOLUME_MIB = 64;
    private static final int VALUE_BYTES = 50_000;
    private static final int VALUES = (VOLUME_MIB << 20) / VALUE_BYTES * 6 / 10;
    private static final int VALUES_PER_LAST_COPY = 4;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_damaged_files_make_room_although_they_have_last_copies_or_registers(
            boolean hasRegisters, @TempDir Path root) throws Exception {
        Path volume = Files.createDirectories(DiskCluster.volume(root, 0));
        List<String> command = new ArrayList<>(SmallVolume.mountedAt(List.of(volume), VOLUME_MIB));
        command.addAll(JavaCommand.of("-Xmx512m", "-Duser.home=" + root, "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(getClass().getName(), root.toString(), String.valueOf(hasRegisters)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = process.inputReader()) {
            output.lines().forEach(System.out::println);

            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws IOException, RocksDBException {
        boolean hasRegisters = Boolean.parseBoolean(arguments[1]);
        try (DiskCluster cluster = new DiskCluster(Path.of(arguments[0]))) {
            cluster.bootstrap();
            CheckedLoad load = new CheckedLoad(cluster, new SplittableRandom(1));
            load.run(0, 30);
            for (int i = 0; i < VALUES; i++) {
                int key = i;
                cluster.eventually("a put", () -> put(cluster.node(0), key, hasRegisters));
            }
            if (!hasRegisters) {
                putLastCopyIntoEveryTable(cluster);
            }
            cluster.stop(0);
            Path directory = cluster.directory(0);
            FileDamage.OVERWRITTEN.inflict(
                    FileDamage.files(directory, "MANIFEST-.*").get(0), 10);

            IntStream.of(1, 2, 0).forEach(cluster::start);

            if (!hasRegisters) {
                cluster.awaitRebuiltWithLastCopies(0);
                cluster.eventually("the last copies alone", () -> {
                    String kept = FileDamage.keptContent(directory);
                    assertThat(kept.length()).isLessThan(VALUE_BYTES);
                    assertThat(keysOfLastCopies()).allMatch(key -> kept.contains(lastCopy(key)));
                });
                cluster.eventually("the drop", () -> cluster.node(0).dropBucket("large"));
            }
            cluster.awaitHealthy();
            cluster.eventually("the deletion", () -> FileDamage.assertGone(directory));
            cluster.eventually("three copies", load::assertFullyReplicated);
            load.verify(0);
        }
    }

    private static void putLastCopyIntoEveryTable(DiskCluster cluster) throws RocksDBException {
        cluster.awaitHealthy();
        IntStream.of(1, 2).forEach(cluster::stop);
        keysOfLastCopies()
                .forEach(key -> cluster.eventually(
                        "a put",
                        () -> cluster.node(0)
                                .bucket("large", Codec.int32(), Codec.bytes())
                                .with(WriteOptions.quorum(1))
                                .put(2 * key + 1, lastCopy(key).getBytes(StandardCharsets.ISO_8859_1))));
        cluster.stop(0);
        new ClosedDirectory(cluster.directory(0)).compact();
    }

    private static IntStream keysOfLastCopies() {
        return IntStream.range(0, VALUES).filter(key -> key % VALUES_PER_LAST_COPY == 0);
    }

    private static String lastCopy(int key) {
        return "<last copy " + key + ">";
    }

    private static void put(EmbeddedNode node, int key, boolean isRegister) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(key).nextBytes(value);
        if (isRegister) {
            node.registers("large", Codec.int32(), Codec.bytes()).putIfAbsent(key, value);
        } else {
            node.bucket("large", Codec.int32(), Codec.bytes()).put(2 * key, value);
        }
    }
}
