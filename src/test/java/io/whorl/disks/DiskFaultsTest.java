package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.JavaCommand;
import io.whorl.support.SmallVolume;
import java.io.BufferedReader;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages the files of three nodes with RocksDB and fills their disks. The cluster must become healthy with nothing lost,
 * and with no help except that a node which has stopped is started again, and that the files which it has set aside are deleted.
 *
 * <p>The seeds run in a child process that has small volumes. Eight consecutive seeds make room in all eight ways.
 */
@Tag("slow")
class DiskFaultsTest {
    private static final int FIRST_SEED = Integer.getInteger("whorl.test.seed", 0);
    private static final int SEEDS = Integer.getInteger("whorl.test.seeds", 4);

    /** A seed spends most of its time waiting for timers. Each concurrent one takes up to 200 MiB for its volumes. */
    private static final int WORKERS = Integer.getInteger("whorl.test.workers", 4);

    @Test
    void the_cluster_recovers_by_itself(@TempDir Path root) throws Exception {
        List<Path> volumes = new ArrayList<>();
        for (int worker = 0; worker < WORKERS; worker++) {
            for (int node = 0; node < DiskCluster.MAX_NODES; node++) {
                volumes.add(Files.createDirectories(DiskCluster.volume(root.resolve("worker-" + worker), node)));
            }
        }
        List<String> command = new ArrayList<>(SmallVolume.mountedAt(volumes, FullDisks.VOLUME_MIB));
        command.addAll(JavaCommand.of(
                "-Xmx1g", "-Xmn128m", "-Duser.home=" + root, "-cp", System.getProperty("java.class.path")));
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("whorl.test.") || name.startsWith("org.slf4j."))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(List.of(DiskFaultsTest.class.getName(), root.toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = process.inputReader()) {
            List<String> verdicts = output.lines()
                    .peek(System.out::println)
                    .filter(line -> line.matches("(clean|FAILED) .*"))
                    .toList();

            assertThat(verdicts).filteredOn(line -> line.startsWith("FAILED")).isEmpty();
            assertThat(verdicts).hasSize(SEEDS);
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) {
        AtomicInteger next = new AtomicInteger(FIRST_SEED);
        for (int worker = 0; worker < WORKERS; worker++) {
            Path root = Path.of(arguments[0], "worker-" + worker);
            new Thread(() -> runSeeds(next, root)).start();
        }
    }

    private static void runSeeds(AtomicInteger next, Path root) {
        for (int seed = next.getAndIncrement(); seed < FIRST_SEED + SEEDS; seed = next.getAndIncrement()) {
            try {
                System.out.println("clean " + new DiskFaultRun(seed, root).run());
            } catch (AssertionError e) {
                System.out.println("FAILED " + e.getMessage());
                e.getCause().printStackTrace(System.out);
            }
            for (int node = 0; node < DiskCluster.MAX_NODES; node++) {
                empty(DiskCluster.volume(root, node).toFile());
            }
        }
    }

    private static void empty(File directory) {
        for (File file : directory.listFiles()) {
            if (file.isDirectory()) {
                empty(file);
            }
            assertThat(file.delete()).as("%s is deleted", file).isTrue();
        }
    }
}
