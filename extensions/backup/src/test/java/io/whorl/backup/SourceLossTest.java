package io.whorl.backup;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports and backups of a cluster that has lost keys. */
@Tag("slow")
class SourceLossTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Set<String> KEYS =
            IntStream.range(0, 200).mapToObj(i -> "order-" + i).collect(Collectors.toSet());

    private final Whorl spare =
            Whorl.builder().partitions(4).requestTimeout(LONG).start();

    @AfterEach
    void close() {
        spare.close();
    }

    private static Bucket<String, String> orders(BucketOperations cluster) {
        return cluster.bucket("orders", Codec.utf8(), Codec.utf8());
    }

    private static TestCluster sourceWithOneReplica() {
        TestCluster source = TestCluster.builder(3).partitions(8).start();
        source.node(0)
                .createBucket("orders", BucketOptions.builder().replicas(1).build());
        KEYS.forEach(key -> orders(source.node(0)).put(key, "paid"));
        return source;
    }

    /** Waits until the other members know that the node has keys, so that they report the loss. */
    private static void loseOneNode(TestCluster source) {
        await().until(() ->
                !source.node(0).planRemove(source.node(2).nodeId()).losses().isEmpty());
        source.lose(2);
        source.replace(2);
        source.awaitSettled(LONG);
    }

    @Test
    void an_export_warns_of_a_loss_in_its_bucket_until_it_is_accepted(@TempDir Path files) {
        try (TestCluster source = sourceWithOneReplica()) {
            source.node(0).bucket("carts", Codec.utf8(), Codec.utf8()).put("alice", "book");
            loseOneNode(source);
            String warning = "The export lacks data";

            assertThat(StderrCapture.during(() -> Export.of(source.client()).bucket("orders", files.resolve("1.csv"))))
                    .containsOnlyOnce(warning)
                    .contains("bucket 'orders'");
            Export export = Export.of(source.node(0));
            assertThat(StderrCapture.during(() -> export.bucket("orders", files.resolve("2.csv"))))
                    .contains(warning);
            assertThat(StderrCapture.during(() -> export.bucket("carts", files.resolve("3.csv"))))
                    .doesNotContain(warning);

            source.node(0).acceptLoss("orders", OptionalInt.empty());
            assertThat(StderrCapture.during(() -> export.bucket("orders", files.resolve("4.csv"))))
                    .doesNotContain(warning);
        }
    }

    @Test
    void prune_keeps_the_last_backup_from_before_a_loss_and_a_restore_points_to_it(@TempDir Path backups) {
        try (TestCluster source = sourceWithOneReplica()) {
            Backup.of(source.node(0)).to(backups.resolve("1"));
            Backup.of(source.node(0)).to(backups.resolve("2"));
            loseOneNode(source);
            Backup.of(source.client()).to(backups.resolve("3"));
            Backup.of(source.node(0)).since(backups.resolve("1")).to(backups.resolve("4"));

            assertThat(StderrCapture.during(
                            () -> Restore.from(backups.resolve("4")).into(spare)))
                    .contains("lacks keys of bucket 'orders'", "--keep-existing");
            assertThat(Prune.in(backups).keep(1)).containsExactly(backups.resolve("3"));
            assertThat(backups.resolve("3")).doesNotExist();

            source.node(0).acceptLoss("orders", OptionalInt.empty());
            Backup.of(source.node(0)).to(backups.resolve("5"));
            assertThat(Prune.in(backups).keep(1)).hasSize(3).contains(backups.resolve("2"));
        }
    }
}
