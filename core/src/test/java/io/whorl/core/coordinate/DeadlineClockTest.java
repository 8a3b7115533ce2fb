package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeadlineClockTest {
    private static final long SECOND = 1_000_000_000L;

    private long nanos = -3 * SECOND;
    private long wallMillis = 1_700_000_000_000L;
    private int pauseAfterWallSeconds;
    private final DeadlineClock clock = new DeadlineClock(() -> nanos, this::readWall);

    private long readWall() {
        long read = wallMillis;
        pass(pauseAfterWallSeconds);
        pauseAfterWallSeconds = 0;
        return read;
    }

    private void pass(int seconds) {
        nanos += seconds * SECOND;
        wallMillis += seconds * 1_000L;
    }

    @Test
    void counts_a_suspension_even_after_the_wall_clock_was_set_back() {
        long start = clock.now();
        wallMillis -= 3_600_000;
        assertThat(clock.now()).isEqualTo(start);
        wallMillis += 6_000;
        assertThat(clock.now() - start).isBetween(6 * SECOND, 7 * SECOND);
        assertThat(clock.reading()).isEqualTo(clock.now());
        assertThat(clock.limit(nanos + 5 * SECOND, start + 5 * SECOND)).isLessThan(nanos);
    }

    @Test
    void counts_a_pause_between_its_two_readings_once() {
        long start = clock.now();
        pauseAfterWallSeconds = 6;
        assertThat(clock.now() - start).isEqualTo(6 * SECOND);
        assertThat(clock.now() - start).isEqualTo(6 * SECOND);
    }

    @Test
    void never_reaches_a_missing_instant_or_the_end_of_the_longest_timeout() {
        pass(3);
        assertThat(clock.now()).isNotEqualTo(DeadlineClock.NONE);
        pass(1);
        assertThat(clock.hasReached(DeadlineClock.NONE)).isFalse();
        assertThat(clock.hasReached(DeadlineClock.plus(clock.now(), Long.MAX_VALUE)))
                .isFalse();
    }
}
