package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.StartFailedException;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.DataMessage;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.internal.HostOptions;
import io.whorl.internal.host.NodeEnvironment;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import io.whorl.storage.damage.DamageMarker;
import io.whorl.storage.damage.SetAsideDatabases;
import io.whorl.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages the database of the first node beyond repair. {@link DiskFaultsTest} covers the kinds of damage. */
@Tag("slow")
class SelfReplacementTest {
    private DiskCluster cluster;
    private CheckedLoad load;
    private Path directory;
    private String originalId;

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new DiskCluster(root);
        cluster.bootstrap();
        load = new CheckedLoad(cluster, new SplittableRandom(1));
        load.run(0, 30);
        directory = cluster.directory(0);
        originalId = cluster.node(0).nodeId();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void a_node_keeps_its_database_until_the_other_members_are_back() throws IOException {
        IntStream.range(0, DiskCluster.FOUNDERS).forEach(cluster::stop);
        toggleDamage();
        List<Path> logs = FileDamage.files(directory, ".*\\.log");

        assertStartFails(
                cluster.config(0).with(HostOptions.START_TIMEOUT, Duration.ofMillis(500)), "database is damaged");
        assertThat(FileDamage.files(directory, "damaged-.*|.*\\.log")).isEqualTo(logs);

        IntStream.range(0, DiskCluster.FOUNDERS).forEach(cluster::start);
        awaitReplaced();
    }

    @Test
    void a_node_with_a_last_copy_is_not_replaced() throws IOException {
        cluster.eventually(
                "the note", () -> assertThat(directory.resolve("rocks/REJOIN")).isNotEmptyFile());
        byte[] outdatedNote = Files.readAllBytes(directory.resolve("rocks/REJOIN"));
        cluster.eventually(
                "the bucket",
                () -> cluster.node(0)
                        .defineBucket(
                                "single", BucketOptions.builder().replicas(1).build()));
        cluster.awaitHealthy();
        cluster.stop(0);
        toggleDamage();

        assertStartFails(cluster.config(0), "Keep the directory");
        Files.write(directory.resolve("rocks/REJOIN"), outdatedNote);
        assertStartFails(cluster.config(0), "last replica of keys in bucket 'single'");

        toggleDamage();
        assertOriginalReturns();
    }

    @Test
    void a_copy_with_another_address_or_cluster_name_does_not_join() throws IOException {
        cluster.stop(0);
        toggleDamage();

        assertStartFails(cluster.config(3).with(HostOptions.DATA_DIRECTORY, directory), "Keep the directory");
        assertStartFails(cluster.config(0).with(NodeOptions.CLUSTER_NAME, "copy"), "Keep the directory");
    }

    @Test
    void a_crash_during_an_attempt_loses_no_database() throws IOException {
        for (boolean hasCreatedDatabase : List.of(false, true)) {
            cluster.stop(0);
            new SetAsideDatabases(new DataDirectory(directory)).setAside();
            if (hasCreatedDatabase) {
                RocksStorageEngine.open(directory, RocksOptions.defaults()).close();
            }

            assertOriginalReturns();
        }
    }

    @Test
    void a_running_node_stops_for_damage_that_no_write_would_meet() {
        new DamageMarker(directory.resolve("rocks")).write("000001.sst", "a test");

        cluster.eventually(
                "the stop",
                () -> assertThat(cluster.stops()).anyMatch(reason -> reason.contains("000001.sst cannot be repaired")));
        assertOriginalReturns(); // because the start finds no damage
    }

    @Test
    void a_database_that_still_opens_passes_its_writes_on() throws IOException {
        putOnFirstNodeAlone();
        cluster.stop(0);
        damageUnusedTable(directory);

        IntStream.of(1, 2, 0).forEach(cluster::start);
        awaitReplaced();

        assertThat(cluster.call(() -> notes().get(1))).contains(42);
    }

    @Test
    void a_database_that_does_not_open_is_kept_whole() throws IOException {
        putOnFirstNodeAlone();
        cluster.stop(0);
        toggleDamage();
        List<String> before = contents(directory);

        IntStream.of(1, 2, 0).forEach(cluster::start);

        cluster.awaitRebuiltWithLastCopies(0);
        assertThat(contents(directory.resolve("damaged-1"))).isNotEmpty().isEqualTo(before);
        awaitReplaced();
    }

    private static List<String> contents(Path directory) {
        return FileDamage.files(directory, ".*(sst|log)|MANIFEST.*").stream()
                .map(FileDamage::content)
                .toList();
    }

    @Test
    void two_damaged_nodes_are_replaced_one_after_the_other() throws IOException {
        String secondId = cluster.node(1).nodeId();
        cluster.stop(0);
        cluster.stop(1);
        damageUnusedTable(directory);
        damageUnusedTable(cluster.directory(1));

        IntStream.of(0, 1).forEach(cluster::start);
        cluster.eventually(
                "a new id", () -> assertThat(cluster.node(1).nodeId()).isNotEqualTo(secondId));

        awaitReplaced();
    }

    @Test
    void a_late_admission_is_repeated(@TempDir Path copy) throws IOException {
        cluster.stop(0);
        damageUnusedTable(directory);
        Files.createFile(directory.resolve("rocks/HANDING-OVER"));
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve("data").resolve(directory.relativize(file)));
            }
        }
        cluster.start(0);
        awaitReplaced();

        cluster.stop(0);
        Files.move(copy.resolve("data"), directory.resolve("damaged-1"));
        new SetAsideDatabases(new DataDirectory(directory)).putBack();
        Files.createFile(directory.resolve("rocks/NOT-ADMITTED"));
        cluster.start(0);
        awaitReplaced();
    }

    @Test
    void a_failed_or_killed_attempt_falls_back_to_the_database() throws IOException {
        IntStream.range(0, DiskCluster.FOUNDERS).forEach(cluster::stop);
        damageUnusedTable(directory);
        Files.createFile(directory.resolve("rocks/HANDING-OVER"));

        assertThatThrownBy(() -> NodeEnvironment.production()
                        .open(
                                cluster.config(0),
                                name -> {
                                    if (name.equals("lane")) {
                                        throw new IllegalStateException("no threads");
                                    }
                                    return Thread::new;
                                },
                                failure -> {}))
                .hasMessage("no threads");
        assertThat(FileDamage.files(directory, "damaged-.*")).isEmpty();

        Files.delete(directory.resolve("rocks/NOT-ADMITTED"));
        new SetAsideDatabases(new DataDirectory(directory)).setAside();
        RocksStorageEngine.open(directory, RocksOptions.defaults()).close();
        cluster.start(0);
        assertThat(cluster.node(0).nodeId()).isEqualTo(originalId);
    }

    /** The node asks for its peers' reports after it has examined its replicas, and may stop at its second request. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_write_just_before_the_stop_survives(boolean isReplicated) throws IOException {
        cluster.eventually("the bucket", () -> notes().get(1));
        cluster.awaitHealthy();
        cluster.stop(0);
        damageUnusedTable(directory);
        Set<Long> requests = new ConcurrentSkipListSet<>();

        cluster.start(0, message -> {
            if (message instanceof DataMessage.DataReportRequest report
                    && requests.add(report.request())
                    && requests.size() == 2) {
                CompletableFuture.runAsync(
                                () -> notes().with(DiskCluster.ONE_COPY).put(1, 42), task -> new Thread(task).start())
                        .join();
            }
            return isReplicated || requests.size() != 2 || !message.namedDots().stored();
        });
        awaitReplaced();

        assertThat(cluster.call(() -> notes().get(1))).contains(42);
    }

    private void putOnFirstNodeAlone() {
        cluster.eventually("the bucket", () -> notes().get(1));
        cluster.awaitHealthy();
        cluster.stop(1);
        cluster.stop(2);
        notes().with(DiskCluster.ONE_COPY).put(1, 42);
    }

    private Bucket<Integer, Integer> notes() {
        return cluster.node(0).bucket("notes", Codec.int32(), Codec.int32());
    }

    /** Adds a table file that is beyond repair, and that the node has no reason to read. */
    private static void damageUnusedTable(Path directory) throws IOException {
        SplittableRandom random = new SplittableRandom(2);
        try (RocksStorageEngine engine = RocksStorageEngine.open(directory, RocksOptions.defaults())) {
            for (byte i = 0; i < 10; i++) {
                byte[] value = new byte[100_000];
                random.nextBytes(value);
                engine.apply(new WriteBatch().put(Space.RECORDS, new byte[] {127, i}, value));
            }
        }
        RocksStorageEngine.open(directory, RocksOptions.defaults()).close();
        Path table = FileDamage.files(directory, ".*sst").stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        FileDamage.OVERWRITTEN.inflict(table, Files.size(table) - 250_000);
        new DamageMarker(table.getParent()).write(table.getFileName().toString(), "a test");
    }

    private void awaitReplaced() {
        cluster.eventually(
                "a new id", () -> assertThat(cluster.node(0).nodeId()).isNotEqualTo(originalId));
        cluster.eventually("the rebuild", () -> {
            cluster.deleteDamagedFiles();
            cluster.assertHealthy();
            FileDamage.assertGone(directory);
        });
        cluster.eventually("three copies", load::assertFullyReplicated);
        load.verify(0);
    }

    private void assertOriginalReturns() {
        cluster.start(0);
        cluster.awaitHealthy();
        assertThat(cluster.node(0).nodeId()).isEqualTo(originalId);
        assertThat(FileDamage.files(directory, "damaged-.*|DAMAGED")).isEmpty();
        load.verify(0);
    }

    private void toggleDamage() throws IOException {
        FileDamage.OVERWRITTEN.inflict(
                FileDamage.files(directory, "MANIFEST-.*").get(0), 10);
    }

    private static void assertStartFails(Config config, String reason) {
        assertThatThrownBy(() -> DiskCluster.open(config).awaitReady().close())
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining(reason);
    }
}
