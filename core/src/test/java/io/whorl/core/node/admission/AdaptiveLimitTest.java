package io.whorl.core.node.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.config.AdmissionLimits;
import io.whorl.core.testing.SeededRandom;
import org.junit.jupiter.api.Test;

class AdaptiveLimitTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final AdmissionLimits LIMITS =
            new AdmissionLimits(8, 200, 1_000, 1 << 20, 0, 100 * MILLISECOND, 100 * MILLISECOND);

    /** Returns an interval with 100 requests. */
    private static AdaptiveLimit.IntervalStats interval(long waitedMillis, long latencyMillis, boolean reached) {
        return new AdaptiveLimit.IntervalStats(
                100, 100 * waitedMillis * MILLISECOND, 100, 100 * latencyMillis * MILLISECOND, reached);
    }

    @Test
    void decreases_to_the_limit_that_would_have_met_the_target_latency() {
        AdaptiveLimit limit = AdaptiveLimit.initial(LIMITS);
        assertThat(limit.after(interval(60, 160, true)).requests()).isEqualTo(125);
        assertThat(limit.after(interval(60, 125, true)).requests()).isEqualTo(160);
    }

    @Test
    void decreases_by_at_most_half_per_interval_and_never_below_the_minimum() {
        AdaptiveLimit limit = AdaptiveLimit.initial(LIMITS);
        assertThat(limit.after(interval(5_000, 10_000, true)).requests()).isEqualTo(100);
        for (int i = 0; i < 20; i++) {
            limit = limit.after(interval(5_000, 10_000, true));
        }
        assertThat(limit.requests()).isEqualTo(8);
    }

    @Test
    void never_drops_below_the_initial_limit_unless_the_limit_was_reached() {
        AdaptiveLimit first = AdaptiveLimit.initial(LIMITS);
        assertThat(first.after(interval(5_000, 10_000, false))).isSameAs(first);
        AdaptiveLimit high = first;
        for (int i = 0; i < 100; i++) {
            high = high.after(interval(1, 10, true));
        }
        assertThat(high.after(interval(5_000, 10_000, false)).requests()).isEqualTo(500);
        for (int i = 0; i < 20; i++) {
            high = high.after(interval(5_000, 10_000, false));
        }
        assertThat(high.requests()).isEqualTo(200);
    }

    @Test
    void stays_at_a_reduced_limit_while_requests_are_slow_and_the_limit_is_not_reached() {
        AdaptiveLimit reduced = AdaptiveLimit.initial(LIMITS).after(interval(5_000, 10_000, true));
        assertThat(reduced.requests()).isEqualTo(100);
        assertThat(reduced.after(interval(5_000, 10_000, false))).isSameAs(reduced);
    }

    @Test
    void stays_unchanged_when_requests_are_slow_but_do_not_queue_for_the_lane() {
        AdaptiveLimit limit = AdaptiveLimit.initial(LIMITS);
        assertThat(limit.after(interval(1, 4_000, true))).isSameAs(limit);
    }

    @Test
    void exceeds_the_initial_limit_only_when_the_limit_was_reached() {
        AdaptiveLimit limit = AdaptiveLimit.initial(LIMITS);
        assertThat(limit.after(interval(1, 10, false))).isSameAs(limit);
        assertThat(limit.after(interval(1, 10, true)).requests()).isEqualTo(213);
        for (int i = 0; i < 100; i++) {
            limit = limit.after(interval(1, 10, true));
        }
        assertThat(limit.requests()).isEqualTo(1_000);
    }

    @Test
    void returns_to_the_initial_limit_when_requests_are_fast_again() {
        AdaptiveLimit limit = AdaptiveLimit.initial(LIMITS);
        for (int i = 0; i < 20; i++) {
            limit = limit.after(interval(5_000, 10_000, true));
        }
        for (int i = 0; i < 60; i++) {
            limit = limit.after(interval(0, 1, false));
        }
        assertThat(limit.requests()).isGreaterThanOrEqualTo(200).isLessThan(220);
    }

    @Test
    void ignores_an_interval_without_a_successful_request() {
        AdaptiveLimit limit = AdaptiveLimit.initial(LIMITS);
        assertThat(limit.after(new AdaptiveLimit.IntervalStats(50, 5_000 * MILLISECOND, 0, 0, true)))
                .isSameAs(limit);
        assertThat(limit.nextIntervalNanos(new AdaptiveLimit.IntervalStats(0, 0, 0, 0, false)))
                .isEqualTo(100 * MILLISECOND);
    }

    @Test
    void the_next_interval_is_as_long_as_the_mean_latency() {
        assertThat(AdaptiveLimit.initial(LIMITS).nextIntervalNanos(interval(100, 700, true)))
                .isEqualTo(700 * MILLISECOND);
    }

    @Test
    void stays_within_its_bounds_and_moves_in_the_right_direction_for_any_measurements() {
        for (int seed = 0; seed < 200; seed++) {
            SeededRandom random = new SeededRandom(seed);
            AdaptiveLimit limit = AdaptiveLimit.initial(LIMITS);
            for (int step = 0; step < 200; step++) {
                long waited = random.nextInt(200);
                AdaptiveLimit.IntervalStats interval =
                        interval(waited, waited + random.nextInt(200), random.nextInt(2) == 0);
                AdaptiveLimit next = limit.after(interval);
                assertThat(next.requests()).as("seed %d, step %d", seed, step).isBetween(8, 1_000);
                if (next.requests() < limit.requests()) {
                    assertThat(interval.meanQueueTime())
                            .as("seed %d, step %d", seed, step)
                            .isPositive();
                    assertThat(interval.meanLatency())
                            .as("seed %d, step %d", seed, step)
                            .isGreaterThan(100 * MILLISECOND);
                }
                if (next.requests() > limit.requests()) {
                    assertThat(interval.meanLatency())
                            .as("seed %d, step %d", seed, step)
                            .isLessThanOrEqualTo(100 * MILLISECOND);
                }
                limit = next;
            }
        }
    }

    /** A lane with a fixed service time is offered three times its capacity, and then half of it. */
    @Test
    void at_any_lane_speed_latency_is_bounded_and_the_lane_is_never_idle_under_overload() {
        for (int seed = 0; seed < 200; seed++) {
            SeededRandom random = new SeededRandom(seed);
            long perRequest = 1_000L * (1 + random.nextInt(2_000)); // from 1 us to 2 ms
            LaneModel lane = new LaneModel(LIMITS, perRequest);
            lane.offer(3.0, 20_000);
            lane.offer(3.0, 5_000);
            assertThat(lane.idleNanos()).as("seed %d: idle", seed).isZero();
            assertThat(lane.maxLatencyNanos())
                    .as("seed %d: highest latency, at %d ns per request", seed, perRequest)
                    .isLessThan(2 * LIMITS.latencyNanos());
            lane.offer(0.5, 20_000);
            lane.offer(0.5, 5_000);
            assertThat(lane.rejected()).as("seed %d: rejected", seed).isZero();
        }
    }

    /**
     * Models an application that starts a request whenever another completes, from its first second on, before the JIT
     * compiler has run.
     */
    @Test
    void at_any_lane_speed_a_caller_within_the_initial_limit_is_never_rejected() {
        for (long perRequest = 1_000L; perRequest < 100 * MILLISECOND; perRequest *= 3) {
            LaneModel lane = new LaneModel(LIMITS, perRequest);
            lane.keepInFlight(LIMITS.initialRequests(), 20_000);
            assertThat(lane.rejected()).as("at %d ns per request", perRequest).isZero();
        }
    }

    @Test
    void rejects_contradictory_bounds() {
        assertThatThrownBy(() -> new AdmissionLimits(0, 1, 1, 1, 0, 1, 1)).hasMessageContaining("min 0");
        assertThatThrownBy(() -> new AdmissionLimits(2, 1, 1, 1, 0, 1, 1)).hasMessageContaining("initial 1");
        assertThatThrownBy(() -> new AdmissionLimits(1, 2, 1, 1, 0, 1, 1)).hasMessageContaining("max 1");
        assertThatThrownBy(() -> new AdmissionLimits(1, 1, 1, 0, 0, 1, 1)).hasMessageContaining("bytes 0");
    }
}
