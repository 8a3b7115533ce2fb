package io.whorl.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableMarkerTest {

    @Test
    void a_damaged_marker_does_not_claim_that_fewer_batches_were_synced(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("marker");
        try (DurableMarker marker = DurableMarker.open(file)) {
            marker.write(7);
        }
        assertThat(DurableMarker.sequenceIn(file)).hasValue(7);

        byte[] bytes = Files.readAllBytes(file);
        bytes[Long.BYTES - 1] ^= 4;
        Files.write(file, bytes);

        assertThat(DurableMarker.sequenceIn(file)).isEmpty();
    }
}
