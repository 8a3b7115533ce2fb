package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.ClusterMember;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups, exports and restores while fallback nodes stand in for a replica node. */
@Tag("slow")
class HintedWritesTest {
    private static final int KEYS = 60;
    private static final String WARNING = "exist only as hints";

    @TempDir
    Path directory;

    private final TestCluster cluster = TestCluster.builder(3)
            .partitions(8)
            .requestTimeout(Duration.ofSeconds(30))
            .start();

    @AfterEach
    void close() {
        cluster.close();
    }

    private Bucket<String, String> orders() {
        return cluster.node(0).bucket("orders", Codec.utf8(), Codec.utf8());
    }

    private void createWithOneReplica() {
        cluster.node(0)
                .createBucket("orders", BucketOptions.builder().replicas(1).build());
    }

    private void putAll(String value) {
        IntStream.range(0, KEYS).forEach(i -> orders().put("order-" + i, value));
    }

    private void stopLastNode() {
        cluster.stop(2);
        Waits.await().until(() -> !cluster.node(0).members().stream().allMatch(ClusterMember::reachable));
    }

    @Test
    void a_backup_waits_for_the_hints_that_other_members_hold() {
        createWithOneReplica();
        stopLastNode();
        putAll("paid");

        cluster.slow(0, 2, Duration.ofMillis(400));
        cluster.restart(2);
        Waits.await().until(() -> cluster.node(1).members().stream().allMatch(ClusterMember::reachable));

        assertThat(Backup.of(cluster.node(1)).to(directory).keys()).containsEntry("orders", (long) KEYS);
    }

    @Test
    void hints_that_cannot_be_delivered_are_reported_by_everything_that_omits_them() {
        cluster.node(0)
                .createBucket(
                        "orders",
                        BucketOptions.builder()
                                .replicas(2)
                                .readQuorum(1)
                                .writeQuorum(2)
                                .build());
        stopLastNode();
        putAll("paid");
        Path backup = directory.resolve("backup");

        assertThat(StderrCapture.during(() -> Backup.of(cluster.node(0)).to(backup)))
                .contains(WARNING);
        assertThat(StderrCapture.during(() -> Backup.verify(backup))).contains(WARNING);
        assertThat(StderrCapture.during(() -> Restore.from(backup).into(cluster.node(0))))
                .contains(WARNING);
        assertThat(StderrCapture.during(
                        () -> Export.of(cluster.client()).bucket("orders", directory.resolve("orders.csv"))))
                .contains(WARNING);

        cluster.restart(2);
        cluster.awaitSettled(Waits.LIMIT);
        assertThat(StderrCapture.during(() -> Backup.of(cluster.node(0)).to(directory.resolve("later"))))
                .doesNotContain(WARNING);
    }
}
