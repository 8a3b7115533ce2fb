package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.BucketOptions;
import io.whorl.api.StartFailedException;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.internal.HostOptions;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import io.whorl.storage.directory.DamageMarker;
import io.whorl.storage.directory.DataDirectory;
import io.whorl.storage.directory.SetAsideDatabases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    private void awaitReplaced() {
        cluster.awaitHealthy();
        cluster.eventually("the deletion", () -> FileDamage.assertGone(directory));
        cluster.eventually("three copies", load::assertFullyReplicated);
        assertThat(cluster.node(0).nodeId()).isNotEqualTo(originalId);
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
