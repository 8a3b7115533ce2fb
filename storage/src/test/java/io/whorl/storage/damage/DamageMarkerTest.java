package io.whorl.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamageMarkerTest {
    @Test
    void is_never_absent_while_another_thread_replaces_it(@TempDir Path database) {
        new DamageMarker(database).write("0.sst");

        CompletableFuture<Void> scrub = CompletableFuture.runAsync(
                () -> IntStream.range(1, 300).forEach(i -> new DamageMarker(database).write(i + ".sst")));
        boolean wasAlwaysPresent = true;
        while (!scrub.isDone()) {
            wasAlwaysPresent &= DamageMarker.isAnyIn(database);
        }

        assertThat(scrub).isCompleted();
        assertThat(wasAlwaysPresent).isTrue();
    }

    /** A crash during the write would leave the file empty. */
    @Test
    void is_not_rewritten_for_the_same_table(@TempDir Path database) throws IOException {
        DamageMarker marker = new DamageMarker(database);
        marker.write("000007.sst");
        FileTime past = FileTime.fromMillis(1_000_000_000_000L);
        Path file = Files.setLastModifiedTime(database.resolve("DAMAGED"), past);

        marker.write("000007.sst");
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(past);

        marker.write("000008.sst");
        assertThat(marker.table()).contains("000008.sst");
    }
}
