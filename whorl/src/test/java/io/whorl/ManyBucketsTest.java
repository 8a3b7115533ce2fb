package io.whorl;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.api.NodeStatus;
import io.whorl.support.Waits;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManyBucketsTest {
    private static final int BUCKETS = 20;

    @Test
    void a_node_is_ready_when_all_of_its_replicas_are_open(@TempDir Path directory) {
        try (Whorl node = Whorl.builder()
                .requestTimeout(Waits.LIMIT)
                .dataDirectory(directory)
                .start()) {
            for (int i = 0; i < BUCKETS; i++) {
                node.bucket("customer-" + i, Codec.utf8(), Codec.utf8()).put("plan", "basic");
            }
        }
        try (Whorl node = Whorl.builder()
                .dataDirectory(directory)
                .requestTimeout(Duration.ofSeconds(30))
                .start()) {
            NodeStatus status = node.status();
            assertThat(status.silentLanes()).isEmpty();
            assertThat(status.replicas()).isEqualTo(BUCKETS * 256);
            assertThat(node.bucket("customer-7", Codec.utf8(), Codec.utf8()).get("plan"))
                    .contains("basic");
        }
    }
}
