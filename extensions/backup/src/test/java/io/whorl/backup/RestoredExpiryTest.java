package io.whorl.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.BucketOperations;
import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Counters;
import io.whorl.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that values and counters keep their expiry through a backup, by the cluster's time. */
@Tag("slow")
class RestoredExpiryTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void what_is_restored_expires_when_the_original_would_have(boolean throughClient) {
        try (TestCluster cluster = TestCluster.builder(3).partitions(8).start()) {
            BucketOperations target = throughClient ? cluster.client() : cluster.node(0);
            Bucket<String, String> sessions = target.bucket("sessions", Codec.utf8(), Codec.utf8());
            Counters<String> requests = target.counters("requests", Codec.utf8());
            sessions.put("short", "a", Duration.ofHours(1));
            sessions.put("long", "b", Duration.ofHours(4));
            requests.expireAfter(Duration.ofHours(1)).keepingExpiry().add("short", 11);
            requests.expireAfter(Duration.ofHours(4)).keepingExpiry().add("long", 11);
            requests.expireAfter(Duration.ofHours(4)).add("same total", 11);
            requests.add("forever", 11);
            Path backup = directory.resolve("backup");
            Backup.of(target).to(backup);

            cluster.advance(Duration.ofHours(2));
            sessions.clear();
            requests.delete("long");
            requests.delete("forever");
            requests.expireAfter(Duration.ofDays(1)).add("same total", 0);
            Restore.from(backup).into(target);

            cluster.advance(Duration.ofMinutes(1));
            assertThat(sessions.scan().keys()).containsExactly("long");
            assertThat(requests.scan().keys()).containsExactlyInAnyOrder("long", "same total", "forever");
            assertThat(requests.get("long")).isEqualTo(11);

            cluster.advance(Duration.ofHours(3));
            assertThat(sessions.scan().keys()).isEmpty();
            assertThat(requests.scan().keys()).containsExactly("forever");
        }
    }
}
