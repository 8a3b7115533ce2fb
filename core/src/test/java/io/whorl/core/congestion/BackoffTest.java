package io.whorl.core.congestion;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(10, 41);

    @Test
    void delays_double_from_the_minimum_to_the_maximum() {
        assertThat(LongStream.iterate(0, backoff::nextDelay).skip(1).limit(5)).containsExactly(10L, 20L, 40L, 41L, 41L);
        assertThat(IntStream.range(-1, 4).mapToLong(backoff::delayAfter)).containsExactly(10L, 10L, 20L, 40L, 41L);
    }

    @Test
    void no_delay_overflows() {
        assertThat(IntStream.range(3, 200).mapToLong(backoff::delayAfter)).containsOnly(41L);
        Backoff huge = Backoff.upToFactor(Long.MAX_VALUE - 1, 20);
        assertThat(huge.nextDelay(huge.minNanos())).isEqualTo(Long.MAX_VALUE);
    }
}
