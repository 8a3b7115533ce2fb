package io.whorl.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClusterLevelTest {

    @Test
    void a_bucket_needs_the_first_level_whose_members_understand_all_its_options() {
        Duration hour = Duration.ofHours(1);

        assertThat(ClusterLevel.of(BucketOptions.builder().build())).isEqualTo(ClusterLevel.FIRST);
        assertThat(ClusterLevel.of(BucketOptions.builder().expireAfter(hour).build()))
                .isEqualTo(ClusterLevel.EXPIRY);
        assertThat(ClusterLevel.of(BucketOptions.builder().partitionKeys().build()))
                .isEqualTo(ClusterLevel.EXPIRY);
        assertThat(ClusterLevel.of(BucketOptions.builder().counters().build())).isEqualTo(ClusterLevel.STRUCTURES);
        assertThat(ClusterLevel.of(BucketOptions.builder().linearizable().build()))
                .isEqualTo(ClusterLevel.REGISTERS);
        assertThat(ClusterLevel.of(BucketOptions.builder().maxBytes(64 << 20).build()))
                .isEqualTo(ClusterLevel.CHANGES);
        assertThat(ClusterLevel.of(
                        BucketOptions.builder().counters().keepChanges(hour).build()))
                .isEqualTo(ClusterLevel.CHANGES);
    }
}
