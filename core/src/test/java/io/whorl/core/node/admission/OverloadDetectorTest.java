package io.whorl.core.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OverloadDetectorTest {
    private final OverloadDetector detector = new OverloadDetector();
    private int backlog;
    private long now;

    private boolean period(int arrived, int completed, int rejected) {
        IntStream.range(0, arrived).forEach(i -> detector.recordArrival());
        IntStream.range(0, rejected).forEach(i -> detector.recordRejection());
        backlog += arrived - completed - rejected;
        now += OverloadDetector.PERIOD_NANOS;
        return detector.endPeriod(backlog, now);
    }

    private void pauseJvm(Duration pause) {
        now += pause.toNanos();
    }

    private void overload() {
        for (int i = 0; i < 4; i++) {
            assertThat(period(300, 100, 0)).isFalse();
        }
        assertThat(period(300, 100, 0)).isTrue();
    }

    @Test
    void a_backlog_that_keeps_growing_is_overload_until_nothing_is_rejected_for_two_periods() {
        overload();
        assertThat(period(300, 100, 1_000)).isTrue();
        assertThat(period(50, 100, 0)).isTrue();
        assertThat(period(300, 100, 200)).isTrue();
        assertThat(period(50, 100, 0)).isTrue();
        assertThat(detector.isCalm()).isFalse();
        assertThat(period(50, 100, 0)).isFalse();
        assertThat(detector.isCalm()).isTrue();
    }

    @Test
    void overload_ends_after_one_idle_period() {
        overload();
        assertThat(period(100, backlog, 100)).isTrue();
        assertThat(period(0, 0, 0)).isFalse();
        assertThat(period(10_000, 100, 0)).isFalse();
    }

    @Test
    void a_burst_is_no_overload_however_long_it_takes_to_drain() {
        assertThat(period(10_000, 100, 0)).isFalse();
        while (backlog > 0) {
            assertThat(period(50, 100, 0)).isFalse();
        }
    }

    @Test
    void pauses_of_the_jvm_do_not_delay_the_detection() {
        assertThat(period(300, 100, 0)).isFalse();
        assertThat(period(300, 100, 0)).isFalse();
        pauseJvm(Duration.ofSeconds(1));
        assertThat(period(300, 100, 0)).isTrue();
    }

    @Test
    void a_burst_across_a_pause_of_the_jvm_is_no_overload() {
        assertThat(period(5_000, 100, 0)).isFalse();
        pauseJvm(Duration.ofSeconds(10));
        assertThat(period(5_000, 100, 0)).isFalse();
        assertThat(period(50, 100, 0)).isFalse();
        overload();
    }

    @Test
    void a_fixed_number_of_requests_in_flight_is_no_overload_even_if_it_drifts_between_lanes() {
        assertThat(period(5_000, 100, 0)).isFalse();
        for (int i = 0; i < 20; i++) {
            assertThat(period(1_100, 1_000, 0)).isFalse();
        }
    }

    @Test
    void a_queue_that_stays_full_is_overload() {
        for (int i = 0; i < 4; i++) {
            assertThat(period(101, 100, 1)).isFalse();
        }
        assertThat(period(101, 100, 1)).isTrue();
    }

    @Test
    void a_backlog_that_only_deadlines_bound_is_overload() {
        boolean overloaded = false;
        for (int i = 0; i < 5; i++) {
            IntStream.range(0, 200).forEach(request -> detector.recordExpiry());
            backlog -= 200;
            overloaded = period(300, 100, 0);
        }
        assertThat(overloaded).isTrue();
    }
}
