package io.whorl.core.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class HybridClockTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long MICROS = 1_000;

    @Test
    void timestamps_expose_their_components_and_are_ordered_by_them() {
        long early = HybridTimestamp.of(NOW, 65_535);
        long late = HybridTimestamp.of(NOW + 1, 0);
        assertThat(HybridTimestamp.wallMillis(early)).isEqualTo(NOW);
        assertThat(HybridTimestamp.logical(early)).isEqualTo(65_535);
        assertThat(late).isEqualTo(early + 1);
        assertThat(HybridTimestamp.of((1L << 47) - 1, 65_535)).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> HybridTimestamp.of(-1, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("wall clock");
        assertThatThrownBy(() -> HybridTimestamp.of(1L << 47, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("wall clock");
        assertThatThrownBy(() -> HybridTimestamp.of(1, 65_536))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("logical part");
        assertThatThrownBy(() -> HybridTimestamp.of(1, -1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("logical part");
    }

    @Test
    void increases_despite_wall_clock_jumps_and_observed_timestamps() {
        for (int seed = 0; seed < 500; seed++) {
            Generators generators = new Generators(seed);
            HybridClock clock = new HybridClock(60_000);
            long wall = NOW;
            long highest = 0;
            for (int step = 0; step < 200; step++) {
                wall += generators.random().nextLong(-100_000, 100_001);
                if (generators.chance(0.5)) {
                    long observed =
                            HybridTimestamp.of(wall + generators.random().nextLong(-200_000, 200_001), 5);
                    boolean near = HybridTimestamp.wallMillis(observed) <= wall + 60_000;
                    assertThat(clock.observe(observed, wall))
                            .as("seed %d", seed)
                            .isEqualTo(near);
                    highest = near ? Math.max(highest, observed) : highest;
                    assertThat(clock.latest()).as("seed %d", seed).isEqualTo(highest);
                } else {
                    long next = clock.next(MICROS * wall);
                    assertThat(next).as("seed %d", seed).isGreaterThan(highest);
                    assertThat(next).isGreaterThanOrEqualTo(HybridTimestamp.of(wall, 0));
                    assertThat(next)
                            .as("no further ahead than needed")
                            .isEqualTo(Math.max(
                                    HybridTimestamp.endOfMicrosecond(highest) + 1, HybridTimestamp.of(wall, 0)));
                    highest = next;
                }
            }
        }
    }

    @Test
    void accepts_timestamps_up_to_the_limit_ahead() {
        HybridClock clock = new HybridClock(60_000);
        assertThat(clock.observe(HybridTimestamp.of(NOW + 60_001, 0), NOW)).isFalse();
        assertThat(clock.latest()).isZero();
        assertThat(clock.observe(HybridTimestamp.of(NOW + 60_000, 3), NOW)).isTrue();
        assertThat(clock.next(MICROS * NOW)).isEqualTo(HybridTimestamp.of(NOW + 60_000, 65));
        assertThat(clock.observe(-1, NOW)).isFalse();
        assertThatThrownBy(() -> new HybridClock(-1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must not be negative");
    }

    @Test
    void synchronized_clocks_order_events_that_are_a_microsecond_apart() {
        HybridClock first = new HybridClock(60_000);
        HybridClock second = new HybridClock(60_000);
        long now = MICROS * NOW;
        for (int i = 0; i < 2_500; i += 2) {

            assertThat(second.next(now + i + 1)).isGreaterThan(first.next(now + i));
        }
        assertThat(HybridTimestamp.wallMillis(second.latest())).isEqualTo(NOW + 2);
    }

    @Test
    void a_timestamp_shows_whether_its_value_is_of_a_plain_put() {
        for (long min = HybridTimestamp.of(NOW, 0); min <= HybridTimestamp.of(NOW + 1, 0); min++) {
            for (boolean isPlainPut : new boolean[] {true, false}) {
                long timestamp = HybridTimestamp.forValue(min, isPlainPut);
                assertThat(timestamp).isBetween(min, min + 64);
                assertThat(HybridTimestamp.isOfPlainPut(timestamp)).isEqualTo(isPlainPut);
            }
        }
    }

    @Test
    void the_logical_counter_overflows_into_the_next_millisecond() {
        HybridClock clock = new HybridClock(0);
        clock.observe(HybridTimestamp.of(NOW, 65_535), NOW);
        assertThat(clock.next(MICROS * NOW)).isEqualTo(HybridTimestamp.of(NOW + 1, 0));
    }

    @Test
    void clamps_wall_clock_times_that_are_out_of_range() {
        HybridClock clock = new HybridClock(Long.MAX_VALUE);
        assertThat(clock.next(Long.MIN_VALUE)).isEqualTo(65);
        assertThat(clock.observe(Long.MAX_VALUE, Long.MIN_VALUE)).isTrue();
        assertThatThrownBy(() -> clock.next(MICROS * NOW))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("maximum timestamp");
    }

    @Test
    void threads_never_get_the_same_timestamp() throws Exception {
        HybridClock clock = new HybridClock(60_000);
        Callable<List<Long>> task = () -> {
            List<Long> timestamps = new ArrayList<>();
            for (int i = 0; i < 20_000; i++) {
                timestamps.add(clock.next(MICROS * NOW));
            }
            return timestamps;
        };
        ExecutorService threads = Executors.newFixedThreadPool(4);
        TreeSet<Long> all = new TreeSet<>();
        for (Future<List<Long>> result : threads.invokeAll(List.of(task, task, task, task))) {
            assertThat(result.get()).isSorted();
            all.addAll(result.get());
        }
        threads.shutdown();
        assertThat(all).hasSize(80_000);
    }
}
