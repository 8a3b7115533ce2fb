package io.whorl.core.repair.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RepairRateLimiterTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void long_term_throughput_matches_the_rate() {
        assertThat(movedIn(100, 1_000, 100)).isBetween(99_000L, 102_000L);
    }

    @Test
    void a_raised_rate_ends_a_long_wait_within_a_second() {
        AtomicLong rate = new AtomicLong(10);
        RepairRateLimiter limiter = new RepairRateLimiter(rate::get, 100);
        limiter.hasCapacity(0);
        limiter.spend(10_000);
        long delay = limiter.delayNanos();

        rate.set(100_000);

        assertThat(delay).isEqualTo(SECOND);
        assertThat(limiter.hasCapacity(delay)).isTrue();
    }

    @Test
    void a_lowered_rate_discards_the_capacity_of_the_higher_one() {
        AtomicLong rate = new AtomicLong(1_000_000);
        RepairRateLimiter limiter = new RepairRateLimiter(rate::get, 100);

        rate.set(1_000);
        limiter.hasCapacity(0);
        limiter.spend(250);

        assertThat(limiter.hasCapacity(0)).isFalse();
    }

    @Test
    void an_oversized_batch_is_allowed_and_repaid_by_waiting() {
        RepairRateLimiter limiter = new RepairRateLimiter(() -> 1_000, 100);
        assertThat(limiter.hasCapacity(0)).isTrue();
        limiter.spend(10_000);
        assertThat(limiter.hasCapacity(9 * SECOND)).isFalse();
        assertThat(limiter.hasCapacity(9 * SECOND + limiter.delayNanos())).isTrue();
    }

    @Test
    void unused_capacity_does_not_accumulate() {
        RepairRateLimiter limiter = new RepairRateLimiter(() -> 1_000, 100);
        limiter.hasCapacity(0);
        limiter.hasCapacity(1_000_000 * SECOND);
        limiter.spend(250);
        assertThat(limiter.hasCapacity(1_000_000 * SECOND)).isFalse();
    }

    @Test
    void the_rate_does_not_depend_on_how_often_it_is_polled() {
        SplittableRandom random = new SplittableRandom(7);
        RepairRateLimiter limiter = new RepairRateLimiter(() -> 100, 10);
        long now = 0;
        long moved = 0;
        while (now < 100 * SECOND) {
            now += random.nextLong(1_000_000);
            if (limiter.hasCapacity(now)) {
                limiter.spend(10);
                moved += 10;
            }
        }
        assertThat(moved).isBetween(9_800L, 10_100L);
    }

    private static long movedIn(int seconds, long bytesPerSecond, int batch) {
        RepairRateLimiter limiter = new RepairRateLimiter(() -> bytesPerSecond, batch);
        long now = 0;
        long moved = 0;
        while (now < seconds * SECOND) {
            if (limiter.hasCapacity(now)) {
                limiter.spend(batch);
                moved += batch;
            } else {
                now += limiter.delayNanos();
            }
        }
        return moved;
    }
}
