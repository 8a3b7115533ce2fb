package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.support.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreTest {
    @TempDir
    Path directory;

    private final Whorl node =
            Whorl.builder().requestTimeout(Waits.LIMIT).partitions(1).start();
    private Path monday;
    private Path tuesday;

    @BeforeEach
    void backUp() {
        monday = directory.resolve("monday");
        tuesday = directory.resolve("tuesday");
        carts(node).put("alice", "book");
        visits(node).add("home", 41);
        Backup.of(node).to(monday);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static Bucket<String, String> carts(Whorl whorl) {
        return whorl.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    private static Counters<String> visits(Whorl whorl) {
        return whorl.counters("visits", Codec.utf8());
    }

    @Test
    void later_options_do_not_undo_keep_existing() {
        carts(node).put("alice", "lamp");

        Restore.from(monday)
                .keepExisting()
                .bucket("carts")
                .bucketAs("carts", "carts")
                .withRegisters()
                .resume()
                .progress(progress -> {})
                .into(node);

        assertThat(carts(node).get("alice")).contains("lamp");
    }

    @Test
    void keep_existing_leaves_a_counter_at_its_total() {
        visits(node).add("home", 1);

        Restore.from(monday).keepExisting().into(node);

        assertThat(visits(node).get("home")).isEqualTo(42);
    }

    @Test
    void a_counter_gets_its_saved_expiry_even_if_its_total_is_unchanged() {
        visits(node).expireAfter(Duration.ofDays(9)).add("news", 1);
        Backup.of(node).to(tuesday);
        visits(node).delete("news");
        visits(node).expireAfter(Duration.ofDays(1)).add("news", 1);

        Restore.from(tuesday).into(node);

        Instant expiry = visits(node).scanVersions().prefix("news").stream()
                .findFirst()
                .flatMap(counter -> counter.getValue().expiry())
                .orElseThrow();
        assertThat(Duration.between(node.clusterTime(), expiry)).isBetween(Duration.ofDays(8), Duration.ofDays(10));
    }

    @Test
    void plain_keys_are_not_restored_into_a_bucket_with_partition_keys() {
        node.bucket("orders", Codec.composite(Codec.utf8(), Codec.utf8()), Codec.utf8());

        assertThatThrownBy(
                        () -> Restore.from(monday).bucketAs("carts", "orders").into(node))
                .hasMessageContaining("partitionKeys is true, but the backup has false");
    }

    @Test
    void the_position_and_the_ledger_of_a_mirror_are_not_rolled_back() {
        Map<String, String> positions =
                node.registers("whorl-mirror", Codec.utf8(), Codec.utf8()).asMap();
        positions.put("carts", "earlier");
        node.bucket("whorl-mirror-ledger", Codec.utf8(), Codec.utf8()).put("alice", "earlier");
        assertThat(Backup.of(node).to(tuesday).keys()).doesNotContainKey("whorl-mirror-ledger");
        positions.put("carts", "later");

        Restore.from(tuesday).withRegisters().into(node);

        assertThat(positions).containsEntry("carts", "later");
    }

    @Test
    void a_differential_backup_is_not_completed_from_the_files_of_another_full_backup() throws IOException {
        Backup.of(node).since(monday).to(tuesday);
        carts(node).put("alice", "lamp");
        Path other = directory.resolve("other");
        Backup.of(node).to(other);

        Files.write(BackupManifest.file(monday, 0, 0), Files.readAllBytes(BackupManifest.file(other, 0, 0)));
        assertThatThrownBy(() -> Restore.from(tuesday).into(node)).hasMessageContaining("does not match the manifest");

        Files.write(
                monday.resolve(BackupManifest.FINISHED), Files.readAllBytes(other.resolve(BackupManifest.FINISHED)));
        assertThatThrownBy(() -> Restore.from(tuesday).into(node)).hasMessageContaining("its full backup is missing");
    }

    @Test
    void a_part_that_has_failed_is_written_when_the_restore_resumes() throws IOException {
        Path counters = BackupManifest.file(monday, 1, 0);
        byte[] saved = Files.readAllBytes(counters);
        visits(node).delete("home");
        Restore failing =
                Restore.from(monday).progress(progress -> counters.toFile().delete());
        assertThatThrownBy(() -> failing.into(node)).hasRootCauseInstanceOf(NoSuchFileException.class);
        Files.write(counters, saved);

        Restore.from(monday).resume().into(node);

        assertThat(visits(node).get("home")).isEqualTo(41);
    }

    @Test
    void only_the_parts_of_the_latest_attempt_are_skipped() {
        interruptAfter("visits");
        visits(node).delete("home");
        interruptAfter("carts");

        Restore.from(monday).resume().into(node);

        assertThat(visits(node).get("home")).isEqualTo(41);
    }

    @Test
    void the_parts_of_another_backup_are_not_skipped() throws IOException {
        carts(node).put("alice", "lamp");
        Backup.of(node).to(tuesday);
        interruptAfter("carts");
        Files.copy(monday.resolve(RestoreLog.NAME), tuesday.resolve(RestoreLog.NAME));

        Restore.from(tuesday).resume().into(node);

        assertThat(carts(node).get("alice")).contains("lamp");
    }

    private void interruptAfter(String bucket) {
        Restore restore = Restore.from(monday).progress(progress -> {
            if (progress.bucket().equals(bucket)) {
                throw new CancellationException();
            }
        });
        assertThatThrownBy(() -> restore.into(node)).isInstanceOf(CancellationException.class);
    }
}
