package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PeerClockTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long INCARNATION = 7;

    private final PeerClock clock = new PeerClock(INCARNATION, 100 * SECOND, 0);

    @Test
    void allows_for_a_peer_whose_clock_is_slow() {
        assertThat(clock.earliestAt(INCARNATION, 1_000 * SECOND)).isEqualTo(1_099 * SECOND);
    }

    @Test
    void a_fast_message_raises_the_bound_and_a_slow_one_does_not_lower_it() {
        clock.onReading(INCARNATION, 102 * SECOND, SECOND);
        clock.onReading(INCARNATION, 103 * SECOND, 9 * SECOND);
        assertThat(clock.earliestAt(INCARNATION, SECOND)).isEqualTo(102 * SECOND);
    }

    @Test
    void follows_a_peer_whose_clock_has_stood_still() {
        clock.onReading(INCARNATION, 105 * SECOND, 60 * SECOND);
        assertThat(clock.earliestAt(INCARNATION, 60 * SECOND)).isEqualTo(105 * SECOND);
    }

    @Test
    void keeps_incarnations_apart() {
        clock.onReading(INCARNATION + 1, 900 * SECOND, 0);
        assertThat(clock.earliestAt(INCARNATION, 0)).isEqualTo(100 * SECOND);
        assertThat(clock.earliestAt(INCARNATION + 1, 0)).isEqualTo(DeadlineClock.NONE);
    }
}
