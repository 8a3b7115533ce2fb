package io.whorl.core.congestion;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TransferWindowTest {
    private static final long MILLI = 1_000_000L;
    private static final int MIN = 8_000;

    private final TransferWindow window = new TransferWindow(MIN);
    private long now;

    private void transfer(long bytes, long millis) {
        now += window.pauseNanos(now);
        TransferWindow.WindowShare share = window.reserve(bytes, now);
        now += millis * MILLI;
        window.complete(share, bytes, now);
    }

    private void fill(int times, long latencyMillis, long bytesPerMilli) {
        for (int i = 0; i < times; i++) {
            transfer(window.freeBytes(), latencyMillis + window.freeBytes() / bytesPerMilli);
        }
    }

    @Test
    void opens_on_a_fast_link_and_follows_when_the_link_narrows() {
        fill(4, 1, 1_000_000);
        assertThat(window.freeBytes()).isGreaterThan(4_000_000);
        fill(30, 1, 1_000);
        assertThat(window.freeBytes()).isBetween(90_000, 110_000);
    }

    @Test
    void opens_again_when_the_route_has_become_longer() {
        fill(4, 1, 1_000_000);
        fill(60, 600, 1_000_000);
        assertThat(window.freeBytes()).isGreaterThan(4_000_000);
    }

    @Test
    void a_stall_of_the_machine_neither_closes_nor_pauses_it_on_a_fast_link() {
        fill(4, 1, 1_000_000);
        fill(15, 400, 1_000_000);
        assertThat(window.freeBytes()).isGreaterThan(250_000);
        assertThat(window.pauseNanos(now)).isZero();
    }

    @Test
    void small_responses_do_not_open_it() {
        for (int i = 0; i < 1_000; i++) {
            transfer(100, 1);
        }
        assertThat(window.freeBytes()).isEqualTo(2 * MIN);
    }

    @Test
    void starts_small_after_a_time_without_traffic() {
        fill(4, 1, 1_000_000);
        assertThat(window.restartIfIdle(now + 1_000 * MILLI)).isFalse();
        assertThat(window.restartIfIdle(now + 60_000 * MILLI)).isTrue();
        assertThat(window.freeBytes()).isEqualTo(2 * MIN);
    }

    @Test
    void pauses_until_a_queue_has_drained_that_even_the_first_response_has_met() {
        transfer(20_000, 4_000);

        assertThat(window.pauseNanos(now)).isGreaterThan(4_000 * MILLI);
    }

    @Test
    void sends_a_large_record_alone_and_pauses_only_if_it_was_queued() {
        window.onRoundTrip(MILLI);
        assertThat(window.admits(1_000_000)).isTrue();
        TransferWindow.WindowShare share = window.reserve(1_000_000, 0);
        assertThat(window.admits(1)).isFalse();
        window.complete(share, 1_000_000, 500 * MILLI);
        now = 500 * MILLI;
        assertThat(window.pauseNanos(now)).isZero();

        transfer(1_000_000, 1_000);
        assertThat(window.pauseNanos(now)).isPositive();
    }
}
