package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.ReadOptions;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.WriteOptions;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PauseAndLimitTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.builder(3).zones("a", "b", "c").extension();

    private Bucket<String, byte[]> photos(int node) {
        return cluster.node(node).bucket("photos", Codec.utf8(), Codec.bytes());
    }

    @BeforeEach
    void create_bucket() {
        photos(0).put("first", new byte[1]);
        cluster.awaitConvergence();
    }

    private void assertLastNodeDoesNotAcknowledge() {
        Bucket<String, byte[]> toAll =
                photos(0).with(WriteOptions.quorum(3).strict().timeout(Duration.ofMillis(200)));
        assertThatThrownBy(() -> toAll.put("large", new byte[1_000_000])).isInstanceOf(RequestTimedOutException.class);
    }

    @Test
    void a_paused_node_is_silent_and_catches_up_when_it_resumes() {
        cluster.pause(2);
        assertLastNodeDoesNotAcknowledge();
        photos(0).put("second", new byte[1]);

        cluster.resume(2);
        cluster.awaitConvergence();
        assertThat(photos(2).with(ReadOptions.quorum(1)).get("second")).isPresent();
    }

    @Test
    void a_paused_node_can_be_crashed_restarted_healed_and_closed() {
        cluster.pause(2);
        photos(0).put("second", new byte[1]);
        cluster.crash(2);
        cluster.restart(2);
        cluster.pause(2);
        cluster.restart(2);
        cluster.pause(2);
        cluster.heal();
        assertThat(photos(2).get("second")).isPresent();

        cluster.pause(2);
        cluster.reset();
        assertThat(photos(2).get("second")).isEmpty();
    }

    @Test
    void a_limited_link_holds_up_a_large_value() {
        cluster.limit(0, 2, 1_000);
        assertLastNodeDoesNotAcknowledge();
    }

    @Test
    void a_limited_link_between_zones_holds_up_a_large_value() {
        cluster.limitZones("c", "a", 1_000);
        assertLastNodeDoesNotAcknowledge();
    }

    @Test
    void healing_lifts_a_limit() {
        cluster.limitZones("a", "c", 1_000);
        cluster.heal();
        photos(0).with(WriteOptions.quorum(3).strict()).put("large", new byte[1_000_000]);
        assertThat(photos(2).with(ReadOptions.quorum(1)).get("large")).isPresent();
    }

    @Test
    void healing_releases_what_a_limit_has_queued() {
        cluster.limit(0, 2, 1_000);
        assertLastNodeDoesNotAcknowledge();
        cluster.heal();

        photos(0).with(WriteOptions.quorum(3).strict()).put("small", new byte[1]);

        assertThat(photos(2).with(ReadOptions.quorum(1)).get("small")).isPresent();
    }

    @Test
    void rejects_a_link_of_a_node_to_itself() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.limit(1, 1, 1_000))
                .withMessage("a link connects two different nodes, but both were 1");
    }

    @Test
    void rejects_a_bandwidth_of_zero() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.limit(0, 1, 0))
                .withMessage("bytesPerSecond must be positive, but was 0");
    }
}
