package io.whorl.benchmarks.light;

import io.whorl.benchmarks.sidebyside.report.Statistics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The requests that one caller on each node makes. All but the transfers are half gets and half puts. */
public enum LightLoad {
    /** Requests without pauses, in a JVM that has just started. They also warm the JVM up for the other loads. */
    COLD(0),
    LOW(10),
    ORDINARY(100),

    /** The last load, because the first transaction changes the level of a cluster. */
    TRANSFERS(20);

    private final int perSecond;

    LightLoad(int perSecond) {
        this.perSecond = perSecond;
    }

    /**
     * Returns the load with this lower-case name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static LightLoad named(String name) {
        return Arrays.stream(values())
                .filter(load -> load.toString().equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "a load must be one of " + Arrays.toString(values()) + ", but was '" + name + "'"));
    }

    /** Returns true if the contender is measured under this load. */
    public boolean appliesTo(LightContender contender) {
        return this != TRANSFERS || contender == LightContender.WHORL || contender == LightContender.BASELINE;
    }

    /** Makes requests on the calling thread. Returns their number, a space, and their median latency in microseconds. */
    public String run(Runnable request, int seconds) {
        List<Double> micros = new ArrayList<>();
        long due = System.nanoTime();
        long end = due + TimeUnit.SECONDS.toNanos(seconds);
        do {
            long start = System.nanoTime();
            request.run();
            micros.add((System.nanoTime() - start) / 1e3);
            due += nextGapNanos();
            for (long left; (left = due - System.nanoTime()) > 0; ) {
                LockSupport.parkNanos(left);
            }
        } while (System.nanoTime() - end < 0);
        return micros.size() + " " + Statistics.median(micros).orElseThrow();
    }

    /** Equal gaps would keep the nodes in step, and their requests would share wake-ups. */
    private long nextGapNanos() {
        return perSecond == 0 ? 0 : ThreadLocalRandom.current().nextLong(TimeUnit.SECONDS.toNanos(2) / perSecond);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
