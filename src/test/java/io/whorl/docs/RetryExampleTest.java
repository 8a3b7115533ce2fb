package io.whorl.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Bucket;
import io.whorl.api.Codec;
import io.whorl.api.Outcome;
import io.whorl.api.OverloadedException;
import io.whorl.api.QuorumUnavailableException;
import io.whorl.api.ReplicasFailedException;
import io.whorl.testkit.TestCluster;
import org.junit.jupiter.api.Test;

/** Runs the example of docs/using/errors.md. */
class RetryExampleTest {
    static long increment(Bucket<String, Long> visits, String page, Runnable backOff) {
        for (int attempt = 1; ; attempt++) {
            try {
                return visits.update(page, count -> count.orElse(0L) + 1);
            } catch (QuorumUnavailableException | ReplicasFailedException | OverloadedException e) {
                if (e.outcome() == Outcome.UNKNOWN || attempt == 3) {
                    throw e;
                }
                backOff.run(); // for example, sleeps for a second
            }
        }
    }

    @Test
    void an_increment_fails_without_a_quorum_and_counts_once_when_the_quorum_returns() {
        try (TestCluster cluster = TestCluster.start(3)) {
            Bucket<String, Long> visits = cluster.node(0).bucket("visits", Codec.utf8(), Codec.int64());
            cluster.isolate(0);

            assertThatThrownBy(() -> increment(visits, "home", () -> {}))
                    .isInstanceOf(QuorumUnavailableException.class);
            assertThat(increment(visits, "home", cluster::heal)).isEqualTo(1);
        }
    }
}
