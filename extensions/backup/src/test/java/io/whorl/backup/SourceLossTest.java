package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.whorl.BucketOperations;
import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.backup.MirrorStatus.MirrorState;
import io.whorl.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors and backups of a source that has lost keys, or cannot reach them. */
@Tag("slow")
@Timeout(600)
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

    private static Set<String> keys(BucketOperations cluster) {
        return orders(cluster).scan().keys().collect(Collectors.toSet());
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
        await().atMost(LONG)
                .until(() -> !source.node(0)
                        .planRemove(source.node(2).nodeId())
                        .losses()
                        .isEmpty());
        source.lose(2);
        source.replace(2);
        source.awaitSettled(LONG);
    }

    private static Mirror mirrorOf(BucketOperations source) {
        return Mirror.of(source).bucket("orders");
    }

    private static MirrorStatus awaitState(RunningMirror mirror, MirrorState state) {
        return await().atMost(LONG).until(() -> mirror.status().get("orders"), status -> status.state() == state);
    }

    private static void assertBlocked(RunningMirror mirror, String... reasons) {
        assertThatExceptionOfType(BackupException.class)
                .isThrownBy(() -> mirror.awaitCurrent(LONG))
                .withMessageContainingAll(reasons);
    }

    private String checkpoint() {
        return spare.registers("whorl-mirror", Codec.utf8(), Codec.utf8())
                .get("orders")
                .orElseThrow()
                .value();
    }

    @Test
    void a_running_mirror_and_its_successor_keep_lost_keys_until_the_loss_is_accepted() {
        try (TestCluster source = sourceWithOneReplica()) {
            try (RunningMirror running = mirrorOf(source.node(0)).to(spare)) {
                running.awaitCurrent(LONG);
                loseOneNode(source);

                await().atMost(LONG)
                        .until(
                                () -> running.status().get("orders").problem().orElse(""),
                                problem -> problem.contains("accept the loss"));
                assertBlocked(running, "the source has lost data");
            }
            try (RunningMirror successor = mirrorOf(source.client()).to(spare)) {
                assertBlocked(successor, "the source has lost data", "accept the loss");
                assertThat(keys(spare)).isEqualTo(KEYS);

                for (int node : List.of(0, 1, 3)) {
                    source.node(node).acceptLoss("orders", OptionalInt.empty());
                }
                await().atMost(LONG)
                        .ignoreException(BackupException.class)
                        .untilAsserted(() -> successor.awaitCurrent(LONG));
            }

            assertThat(keys(spare)).isEqualTo(keys(source.node(0))).hasSizeLessThan(KEYS.size());
        }
    }

    @Test
    void a_mirror_that_was_away_during_a_loss_removes_the_keys_only_when_told_to_overwrite() {
        try (TestCluster source = sourceWithOneReplica()) {
            try (RunningMirror first = mirrorOf(source.node(0)).to(spare)) {
                first.awaitCurrent(LONG);
            }
            loseOneNode(source);

            try (RunningMirror resumed = mirrorOf(source.node(0)).to(spare)) {
                assertThat(awaitState(resumed, MirrorState.BLOCKED).problem().orElseThrow())
                        .contains("the source has lost data");
            }
            assertThat(keys(spare)).isEqualTo(KEYS);

            try (RunningMirror overwriting =
                    mirrorOf(source.node(0)).overwrite().to(spare)) {
                overwriting.awaitCurrent(LONG);
            }
            assertThat(keys(spare)).isEqualTo(keys(source.node(0))).hasSizeLessThan(KEYS.size());
        }
    }

    @Test
    void keys_that_the_source_has_lost_unnoticed_stay_while_its_changes_still_arrive(@TempDir Path directory)
            throws IOException {
        Path older = directory.resolve("older");
        Path newer = directory.resolve("newer");
        try (Whorl source = nodeIn(newer)) {
            orders(source).put("early", "paid");
        }
        copy(newer, older);
        try (Whorl source = nodeIn(newer)) {
            orders(source).put("late", "paid");
            try (RunningMirror mirror = mirrorOf(source).to(spare)) {
                mirror.awaitCurrent(LONG);
                awaitTwoCheckpoints(source);
            }
        }

        try (Whorl source = nodeIn(older)) {
            try (RunningMirror mirror = mirrorOf(source).to(spare)) {
                assertBlocked(mirror, "has lost writes", "--overwrite");
                orders(source).put("new", "open");
                orders(source).delete("early");
                await().atMost(LONG)
                        .until(() -> keys(spare).containsAll(Set.of("late", "new"))
                                && !keys(spare).contains("early"));
                awaitTwoCheckpoints(source);
            }
            try (RunningMirror successor = mirrorOf(source).to(spare)) {
                assertBlocked(successor, "has lost writes");

                orders(source).put("late", orders(spare).get("late").orElseThrow());
                awaitState(successor, MirrorState.FOLLOWING);
            }
        }
    }

    /** The first new checkpoint may have a token that was on its way. The second covers everything before the call. */
    private void awaitTwoCheckpoints(Whorl source) {
        for (int i = 0; i < 2; i++) {
            String before = checkpoint();
            orders(source).put("new", "version " + i);
            await().atMost(LONG).until(() -> !checkpoint().equals(before));
        }
    }

    private static Whorl nodeIn(Path directory) {
        return Whorl.builder()
                .partitions(1)
                .dataDirectory(directory)
                .requestTimeout(LONG)
                .start();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    @Test
    void a_mirror_is_retrying_and_not_current_while_some_partitions_are_unreachable() {
        try (TestCluster source = sourceWithOneReplica();
                RunningMirror ofNode = mirrorOf(source.node(0)).to(spare);
                Whorl other = Whorl.builder().partitions(4).requestTimeout(LONG).start();
                RunningMirror ofClient = mirrorOf(source.client()).to(other)) {
            List<RunningMirror> mirrors = List.of(ofNode, ofClient);
            mirrors.forEach(mirror -> mirror.awaitCurrent(LONG));

            source.crash(2);

            for (RunningMirror mirror : mirrors) {
                MirrorStatus status = awaitState(mirror, MirrorState.RETRYING);
                assertThat(status.problem().orElseThrow()).startsWith("in the source, ");
                await().atMost(LONG)
                        .until(() -> mirror.lag().compareTo(status.lag().plusSeconds(1)) > 0);
                assertThatExceptionOfType(BackupException.class)
                        .isThrownBy(() -> mirror.awaitCurrent(Duration.ofMillis(300)))
                        .withMessageContaining("is not current yet: in the source, ");
            }

            source.restart(2);

            mirrors.forEach(mirror -> awaitState(mirror, MirrorState.FOLLOWING));
            assertThat(keys(spare)).isEqualTo(KEYS);
        }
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
