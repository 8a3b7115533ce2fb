package io.whorl.core.membership.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LatencyEstimateTest {
    private static final long MILLISECOND = 1_000_000;

    @Test
    void the_first_sample_is_the_mean_and_half_of_it_the_deviation() {
        assertThat(LatencyEstimate.first(8 * MILLISECOND))
                .isEqualTo(new LatencyEstimate(8 * MILLISECOND, 4 * MILLISECOND));
        assertThat(LatencyEstimate.first(8 * MILLISECOND).timeoutNanos()).isEqualTo(24 * MILLISECOND);
    }

    @Test
    void steady_latencies_lower_the_timeout_to_one_millisecond_above_them() {
        LatencyEstimate latency = LatencyEstimate.first(100 * MILLISECOND);
        for (int i = 0; i < 200; i++) {
            latency = latency.withSample(3 * MILLISECOND);
        }
        assertThat(latency.timeoutNanos()).isBetween(4 * MILLISECOND, 4 * MILLISECOND + 1_000);
    }

    @Test
    void few_responses_exceed_the_timeout_and_the_timeout_grows_when_a_peer_slows_down() {
        SplittableRandom random = new SplittableRandom(1);
        LatencyEstimate latency = LatencyEstimate.first(5 * MILLISECOND);
        int late = 0;
        for (int i = 0; i < 10_000; i++) {
            long sample = random.nextLong(2 * MILLISECOND, 8 * MILLISECOND);
            late += sample > latency.timeoutNanos() ? 1 : 0;
            latency = latency.withSample(sample);
        }
        assertThat(late).isLessThan(100);
        for (int i = 0; i < 30; i++) {
            latency = latency.withSample(80 * MILLISECOND);
        }
        assertThat(latency.timeoutNanos()).isGreaterThan(80 * MILLISECOND);
    }
}
