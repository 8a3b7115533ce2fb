package io.whorl.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.backup.Mirror;
import io.whorl.backup.RunningMirror;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a mirror in a process whose heap is smaller than the values of the two buckets that it compares. */
@Tag("slow")
class MirrorHeapTest {
    private static final int IMAGES = 64;

    private static Whorl node(Path directory) {
        return Whorl.builder()
                .listen("127.0.0.1", 0)
                .partitions(1)
                .dataDirectory(directory)
                .requestTimeout(Duration.ofMinutes(1))
                .start();
    }

    private static Bucket<String, byte[]> images(Whorl node) {
        return node.bucket("images", Codec.utf8(), Codec.bytes());
    }

    @Test
    void a_comparison_of_large_values_fits_in_a_small_heap(@TempDir Path directory) throws Exception {
        try (Whorl source = node(directory.resolve("source"));
                Whorl spare = node(directory.resolve("spare"))) {
            images(source).put("deleted", new byte[1]);
            try (RunningMirror first = Mirror.of(source).to(spare)) {
                first.awaitCurrent(Waits.LIMIT);
            }
            images(source).delete("deleted");
            for (int i = 0; i < IMAGES; i++) {
                images(source).put("image-" + i, new byte[1_000_000]);
            }
            // The token is the last field. Without it, the next mirror copies and compares everything.
            spare.registers("whorl-mirror", Codec.utf8(), Codec.utf8())
                    .update("images", checkpoint -> checkpoint.orElseThrow().replaceFirst("[^ ]*$", ""));

            ChildProcess mirror = ChildProcess.start(
                    List.of("-Xmx96m", "-XX:+ExitOnOutOfMemoryError"),
                    MirrorProcess.class,
                    source.address(),
                    spare.address());
            try {
                mirror.send("await");
                mirror.expect("current");
            } finally {
                mirror.kill();
            }

            assertThat(images(spare).scan().keys()).hasSize(IMAGES).doesNotContain("deleted");
        }
    }
}
