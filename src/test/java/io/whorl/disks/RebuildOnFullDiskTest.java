package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.support.JavaCommand;
import io.whorl.support.SmallVolume;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replaces a database that takes most of its volume. The cluster runs in a child process, which has that small volume. */
@Tag("slow")
class RebuildOnFullDiskTest {
    private static final int VOLUME_MIB = 64;
    private static final int VALUE_BYTES = 50_000;
    private static final int VALUES = (VOLUME_MIB << 20) / VALUE_BYTES * 6 / 10;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_damaged_files_make_room_for_the_rebuild(boolean hasRegisters, @TempDir Path root) throws Exception {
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

    public static void main(String[] arguments) throws IOException {
        boolean hasRegisters = Boolean.parseBoolean(arguments[1]);
        try (DiskCluster cluster = new DiskCluster(Path.of(arguments[0]))) {
            cluster.bootstrap();
            CheckedLoad load = new CheckedLoad(cluster, new SplittableRandom(1));
            load.run(0, 30);
            for (int i = 0; i < VALUES; i++) {
                int key = i;
                cluster.eventually("a put", () -> put(cluster.node(0), key, hasRegisters));
            }

            String originalId = cluster.node(0).nodeId();
            cluster.stop(0);
            Path directory = cluster.directory(0);
            // A repair of the values would not fit on the volume.
            Path file = FileDamage.files(directory, hasRegisters ? "MANIFEST-.*" : ".*sst").stream()
                    .max(Comparator.comparingLong(path -> path.toFile().length()))
                    .orElseThrow();
            FileDamage.OVERWRITTEN.inflict(file, 10);
            DiskFaultRun.makeScrubDue(directory);
            IntStream.of(1, 2, 0).forEach(cluster::start);

            cluster.eventually(
                    "a new id", () -> assertThat(cluster.node(0).nodeId()).isNotEqualTo(originalId));
            cluster.awaitHealthy();
            cluster.eventually(
                    "the deletion",
                    () -> assertThat(directory.resolve("damaged-1")).doesNotExist());
            cluster.eventually("three copies", load::assertFullyReplicated);
            load.verify(0);
        }
    }

    private static void put(EmbeddedNode node, int key, boolean isRegister) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(key).nextBytes(value);
        if (isRegister) {
            node.registers("large", Codec.int32(), Codec.bytes()).putIfAbsent(key, value);
        } else {
            node.bucket("large", Codec.int32(), Codec.bytes()).put(key, value);
        }
    }
}
