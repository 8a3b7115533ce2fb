package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.WriteOptions;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.StoredReplicas;
import io.whorl.core.store.layout.HealthMark;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first node's database does not open, and has a write of which the other nodes know nothing. */
@Tag("slow")
class LastCopyTest {
    private static final String LAST_KEY = "qZ7#last!Kx9";

    private DiskCluster cluster;
    private Path directory;
    private long bucket;

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new DiskCluster(root);
        cluster.bootstrap();
        directory = cluster.directory(0);
        new CheckedLoad(cluster, new SplittableRandom(1)).run(0, 30);
        cluster.eventually("the bucket", () -> notes(0).get(LAST_KEY));
        cluster.awaitHealthy();
        bucket = cluster.node(0)
                .protocol()
                .state()
                .orElseThrow()
                .bucket("notes")
                .orElseThrow()
                .number();
        cluster.stop(0);
        flush();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void a_write_is_kept_whose_record_and_dot_the_only_other_replica_has_lost() throws IOException {
        List<Path> replicatedTables = FileDamage.files(directory, ".*sst");
        cluster.start(0);
        cluster.awaitHealthy();
        cluster.stop(2);
        cluster.eventually("the write", () -> notes(0).put(LAST_KEY, 42));
        cluster.stop(0);
        flush();
        loseNotesOfSecondNode(true);

        replaceFirstNode();

        assertKept(".*sst");
        assertThat(replicatedTables).isNotEmpty();
        cluster.eventually(
                "the space of the other files",
                () -> assertThat(FileDamage.files(directory.resolve("damaged-1"), ".*sst"))
                        .map(Path::getFileName)
                        .doesNotContainAnyElementsOf(
                                replicatedTables.stream().map(Path::getFileName).toList()));
    }

    @Test
    void a_write_with_a_quorum_of_one_is_kept_that_another_node_has_passed_on() throws IOException {
        cluster.stop(2);
        notes(1).with(WriteOptions.quorum(1)).put(LAST_KEY, 42);
        cluster.start(0);
        cluster.eventually(
                "the repair",
                () -> assertThat(FileDamage.files(directory, ".*\\.log")).anyMatch(LastCopyTest::hasLastKey));
        cluster.stop(0);
        loseNotesOfSecondNode(false);

        replaceFirstNode();

        assertKept(".*(sst|log)");
    }

    /** Opening a database moves its write-ahead log to table files. */
    private void flush() {
        RocksStorageEngine.open(directory, RocksOptions.defaults()).close();
    }

    /** Leaves what the removal of damaged blocks does, or without a quarantine, what the drop of a former replica does. */
    private void loseNotesOfSecondNode(boolean isQuarantined) {
        cluster.stop(1);
        try (RocksStorageEngine engine = RocksStorageEngine.open(cluster.directory(1), RocksOptions.defaults())) {
            WriteBatch batch = new WriteBatch();
            StoredReplicas.all(engine).stream()
                    .filter(replica -> replica.bucket() == bucket)
                    .forEach(replica -> {
                        StoredReplicas.erase(replica, batch);
                        if (isQuarantined) {
                            batch.put(
                                    Space.META,
                                    ReplicaKeys.health(replica),
                                    StoredValueCodec.sealHealth(HealthMark.unreadable("a test")));
                        }
                    });
            engine.apply(batch);
        }
    }

    private void replaceFirstNode() throws IOException {
        FileDamage.OVERWRITTEN.inflict(
                FileDamage.files(directory, "MANIFEST-.*").get(0), 10);
        Path examinedLast = SelfReplacementTest.addDiscardableDatabase(directory);
        IntStream.of(1, 2, 0).forEach(cluster::start);
        cluster.awaitHealthy();
        cluster.eventually(
                "the cleanup", () -> assertThat(examinedLast.getParent()).doesNotExist());
    }

    private void assertKept(String files) {
        assertThat(notes(0).get(LAST_KEY)).isEmpty();
        assertThat(FileDamage.files(directory.resolve("damaged-1"), files)).anyMatch(LastCopyTest::hasLastKey);
    }

    private static boolean hasLastKey(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).contains(LAST_KEY);
        } catch (IOException e) {
            return false; // The node has just deleted the file.
        }
    }

    private Bucket<String, Integer> notes(int node) {
        return cluster.node(node).bucket("notes", Codec.utf8(), Codec.int32());
    }
}
