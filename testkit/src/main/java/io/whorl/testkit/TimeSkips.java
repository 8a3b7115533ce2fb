package io.whorl.testkit;

import io.whorl.core.spi.SkippedTime;
import java.time.Duration;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The time that {@link TestCluster#advance} has skipped. One thread adds to it, and any thread reads it. */
final class TimeSkips implements SkippedTime {
    /** Keeps every sum of nanoseconds within a long. */
    private static final Duration MAX_TOTAL = Duration.ofDays(100 * 365);

    /** The nanoseconds of each skip, by its instant on the monotonic clock. */
    private final ConcurrentNavigableMap<Long, Long> skips = new ConcurrentSkipListMap<>();

    private volatile long totalNanos;

    /** Rejects a duration that cannot be skipped. */
    void check(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the clock can only advance, but the time was negative");
        }
        if (time.compareTo(MAX_TOTAL.minusNanos(totalNanos)) > 0) {
            throw new IllegalArgumentException("the clock can advance by at most 100 years in total");
        }
    }

    /** Records a skip at the given instant of the monotonic clock. */
    void add(long nanoTime, long skippedNanos) {
        skips.merge(nanoTime, skippedNanos, Long::sum);
        totalNanos += skippedNanos;
    }

    /** Returns an independent instance with the same skips. */
    TimeSkips copy() {
        TimeSkips copy = new TimeSkips();
        skips.forEach(copy::add);
        return copy;
    }

    @Override
    public long totalMillis() {
        return totalNanos / 1_000_000;
    }

    @Override
    public long nanosSince(long nanoTime) {
        return skips.tailMap(nanoTime).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
