package io.whorl.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Conflicts;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.StoredReplicas;
import io.whorl.core.store.layout.HealthMark;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import io.whorl.storage.RocksOptions;
import io.whorl.storage.RocksStorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first node's database does not open, and has a write of which the other nodes know nothing. */
@Tag("slow")
class LastCopyTest {
    private static final String LAST_KEY = "qZ7#last!Kx9";
    private static final String REPLICATED = "a replicated value";
    private static final String SIBLING = "one of two siblings";
    private static final String OVERWRITTEN = "overwritten later";
    private static final String EXPIRING = "expires within an hour";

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
        cluster.eventually("the bucket on the second node", () -> notes(1).get(LAST_KEY));
        cluster.awaitReplicated();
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

        assertKept();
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
        notes(1).with(DiskCluster.ONE_COPY).put(LAST_KEY, 42);
        cluster.start(0);
        cluster.eventually(
                "the repair",
                () -> assertThat(FileDamage.files(directory, ".*\\.log")).anyMatch(LastCopyTest::hasLastKey));
        cluster.stop(0);
        loseNotesOfSecondNode(false);

        replaceFirstNode();

        assertKept();
    }

    @Test
    void a_value_and_a_delete_are_kept_whose_tables_do_not_open() throws IOException {
        cluster.start(0);
        cluster.eventually("a write", () -> texts("carts").put("a", REPLICATED));
        cluster.eventually("a write", () -> notes(0).put(LAST_KEY, 42));
        cluster.awaitReplicated();
        IntStream.of(1, 2).forEach(cluster::stop);
        texts("carts").put("b", SIBLING);
        notes(0).with(DiskCluster.ONE_COPY).delete(LAST_KEY);
        cluster.stop(0);
        flush();
        for (Path table : FileDamage.files(directory, ".*sst")) {
            FileDamage.TRUNCATED.inflict(table, Files.size(table) - 1);
        }

        replaceFirstNode();

        awaitKept(SIBLING, LAST_KEY);
        for (String name : List.of("carts", "notes")) {
            cluster.eventually("the drop", () -> cluster.node(0).dropBucket(name));
        }
        cluster.eventually("the deletion", () -> FileDamage.assertGone(directory));
    }

    @Test
    void last_copies_are_kept_until_they_are_obsolete() throws IOException {
        cluster.start(0);
        cluster.eventually("the buckets", () -> {
            cluster.node(0)
                    .defineBucket(
                            "flags",
                            BucketOptions.builder()
                                    .conflicts(Conflicts.LAST_WRITE_WINS)
                                    .build());
            cluster.node(0)
                    .defineBucket(
                            "sessions",
                            BucketOptions.builder()
                                    .expireAfter(Duration.ofHours(1))
                                    .build());
            List.of("carts", "flags", "sessions").forEach(name -> texts(name).put("a", REPLICATED));
        });
        cluster.awaitReplicated();
        IntStream.of(1, 2).forEach(cluster::stop);
        texts("carts").put("a", SIBLING);
        texts("flags").put("a", OVERWRITTEN);
        texts("sessions").put("a", EXPIRING);
        cluster.stop(0);

        replaceFirstNode();
        awaitKept(SIBLING, OVERWRITTEN, EXPIRING);

        cluster.eventually(
                "newer values",
                () -> List.of("carts", "flags").forEach(name -> texts(name).put("a", "newer")));
        awaitKept(SIBLING, EXPIRING);

        cluster.skipTime(Duration.ofHours(2));
        cluster.eventually("the drop", () -> cluster.node(0).dropBucket("carts"));
        cluster.stop(0); // A start ends the pause between two passes.
        cluster.start(0);
        cluster.eventually("the deletion", () -> FileDamage.assertGone(directory));
        cluster.awaitHealthy();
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
        cluster.awaitRebuiltWithLastCopies(0);
        cluster.eventually(
                "the cleanup", () -> assertThat(examinedLast.getParent()).doesNotExist());
    }

    private void assertKept() {
        assertThat(cluster.call(() -> notes(0).get(LAST_KEY))).isEmpty();
        awaitKept(LAST_KEY);
    }

    /** Waits until the files have exactly these of the test's keys and values. */
    private void awaitKept(String... texts) {
        cluster.eventually("the kept writes", () -> {
            String kept = FileDamage.keptContent(directory);
            assertThat(Stream.of(LAST_KEY, REPLICATED, SIBLING, OVERWRITTEN, EXPIRING)
                            .filter(kept::contains))
                    .containsExactlyInAnyOrder(texts);
        });
    }

    private static boolean hasLastKey(Path file) {
        return FileDamage.content(file).contains(LAST_KEY);
    }

    private Bucket<String, String> texts(String name) {
        return cluster.node(0).bucket(name, Codec.utf8(), Codec.utf8()).with(DiskCluster.ONE_COPY);
    }

    private Bucket<String, Integer> notes(int node) {
        return cluster.node(node).bucket("notes", Codec.utf8(), Codec.int32());
    }
}
