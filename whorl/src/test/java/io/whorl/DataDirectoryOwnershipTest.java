package io.whorl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.StartFailedException;
import io.whorl.api.StorageFailureException;
import io.whorl.support.SymbolicLinks;
import io.whorl.support.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the failures when a data directory is in use by another node, or is moved away. */
class DataDirectoryOwnershipTest {
    @TempDir
    Path temporary;

    @Test
    void a_second_node_is_rejected_until_the_first_has_closed() throws Exception {
        Path directory = Files.createDirectory(temporary.resolve("data"));
        Path link = SymbolicLinks.create(temporary.resolve("link"), directory);
        try (Whorl first = start(directory)) {
            for (Path same : new Path[] {directory, link}) {
                assertThatThrownBy(() -> start(same).close())
                        .isInstanceOf(StartFailedException.class)
                        .hasMessageContaining("in use by another node of this process");
            }
            bucket(first).put("alice", "book");
        }
        try (Whorl second = start(link)) {
            assertThat(bucket(second).get("alice")).contains("book");
        }
    }

    @Test
    @EnabledOnOs(
            value = {OS.LINUX, OS.MAC},
            disabledReason = "Windows neither deletes nor moves open files")
    void a_node_whose_directory_is_moved_stops_itself_and_reports_why() throws Exception {
        Path directory = temporary.resolve("data");
        try (Whorl node = start(directory)) {
            Bucket<String, String> bucket = bucket(node);
            bucket.put("alice", "book");
            Files.move(directory, temporary.resolve("elsewhere"));
            StopReason reason = node.stopped().toCompletableFuture().get(Waits.LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThat(reason.kind()).isEqualTo(StopReason.Kind.FAILED);
            assertThat(reason.message()).contains(directory.toString()).contains("removed or moved");
            assertThatThrownBy(() -> bucket.put("alice", "pen"))
                    .isInstanceOf(StorageFailureException.class)
                    .hasMessageContaining("removed or moved");
        }
        assertThat(directory).doesNotExist();
    }

    private static Whorl start(Path directory) {
        return Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .clusterName("shop")
                .dataDirectory(directory)
                .start();
    }

    private static Bucket<String, String> bucket(Whorl node) {
        return node.bucket("carts", Codec.utf8(), Codec.utf8());
    }
}
