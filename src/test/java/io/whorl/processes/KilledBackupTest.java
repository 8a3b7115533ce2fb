package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.CausalContext;
import io.whorl.api.Codec;
import io.whorl.backup.Backup;
import io.whorl.backup.BackupException;
import io.whorl.backup.Restore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills backup and restore processes with SIGKILL. The next process must resume the work, and an incomplete backup must
 * be rejected.
 */
@Tag("slow")
class KilledBackupTest {
    private static final int PARTITIONS = 8;
    /** Each of the two buckets has one part per partition. */
    private static final int PARTS = 2 * PARTITIONS;

    private static final int CARTS = 400;

    @TempDir
    Path directory;

    private static Whorl node() {
        return Whorl.builder()
                .listen("127.0.0.1", 0)
                .partitions(PARTITIONS)
                .requestTimeout(Duration.ofMinutes(1))
                .start();
    }

    private static Bucket<String, String> carts(Whorl node) {
        return node.bucket("carts", Codec.utf8(), Codec.utf8());
    }

    private static ChildProcess start(String mode, Whorl node, Path backup) throws IOException {
        return ChildProcess.start(List.of(), BackupProcess.class, mode, node.address(), backup.toString());
    }

    /** Lets the process complete some parts, and kills it while it continues. */
    private static void killAfter(int parts, ChildProcess process) throws InterruptedException {
        for (int i = 0; i < parts; i++) {
            process.expect("part");
            process.send("continue");
        }
        process.kill();
    }

    private static String runToCompletion(ChildProcess process, int parts) throws Exception {
        for (int i = 0; i < parts; i++) {
            process.expect("part");
            process.send("continue");
        }
        String summary = process.expect("whole");
        process.shutDown();
        return summary;
    }

    private static Map<Path, FileTime> parts(Path backup) throws IOException {
        Map<Path, FileTime> parts = new TreeMap<>();
        try (Stream<Path> files = Files.walk(backup)) {
            for (Path file : files.filter(path -> path.getFileName().toString().matches("part-\\d+"))
                    .toList()) {
                parts.put(file, Files.getLastModifiedTime(file));
            }
        }
        return parts;
    }

    @Test
    void the_next_process_resumes_and_an_incomplete_backup_is_rejected() throws Exception {
        Path backup = directory.resolve("monday");
        try (Whorl node = node()) {
            carts(node)
                    .putAll(IntStream.range(0, CARTS)
                            .boxed()
                            .collect(Collectors.toMap(i -> "user-" + i, i -> "cart of " + i)));
            CausalContext emptyContext = carts(node).fetch("siblings").context();
            carts(node).put("siblings", "one", emptyContext);
            carts(node).put("siblings", "two", emptyContext);
            node.counters("visits", Codec.utf8()).add("home", 41);

            Map<Path, FileTime> completedParts = Map.of();
            for (int parts : new int[] {1, PARTITIONS / 2, PARTS - 1}) {
                killAfter(parts, start("backup", node, backup));
                assertThatExceptionOfType(BackupException.class)
                        .isThrownBy(() -> Backup.verify(backup))
                        .withMessageContaining("has no finished backup");
                assertThatExceptionOfType(BackupException.class)
                        .isThrownBy(() -> Restore.from(backup).into(node))
                        .withMessageContaining("has no finished backup");
                assertThat(parts(backup)).containsAllEntriesOf(completedParts);
                completedParts = parts(backup);
            }
            assertThat(runToCompletion(start("backup", node, backup), PARTS)).isEqualTo("whole " + (CARTS + 2));
            assertThat(parts(backup)).containsAllEntriesOf(completedParts);
            assertThat(Backup.verify(backup).keys()).containsEntry("carts", CARTS + 1L);
        }
        restore(backup);
    }

    private static void restore(Path backup) throws Exception {
        int files = parts(backup).size();
        try (Whorl node = node()) {
            for (int parts : new int[] {1, files / 2}) {
                killAfter(parts, start("restore", node, backup));
            }
            String written = runToCompletion(start("restore", node, backup), files);
            assertThat(Long.parseLong(written.split(" ")[1])).isBetween(1L, CARTS + 1L);
            assertThat(carts(node).scan().count()).isEqualTo(CARTS + 1);
            assertThat(carts(node).get("user-7")).contains("cart of 7");
            assertThat(carts(node).fetch("siblings").values()).containsExactlyInAnyOrder("one", "two");
            assertThat(node.counters("visits", Codec.utf8()).get("home")).isEqualTo(41);
        }
    }
}
