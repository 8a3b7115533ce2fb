package io.whorl.internal.feed;

import io.whorl.core.replica.ClusterClock;
import io.whorl.core.spi.SkippedTime;
import io.whorl.core.version.Sibling;
import io.whorl.internal.platform.Platform;
import java.util.List;

/**
 * The cluster's time as a feed learns it from its results, which also works in a client whose own clock is wrong. Every
 * sample is late by the time that its result has traveled, so the clock keeps the highest of the recent samples. Time
 * that a test skips counts at once. Thread-safe.
 */
public final class FeedClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** After this time a lower sample replaces the highest, because the cluster's clock may have been set back. */
    private static final long MAX_SAMPLE_AGE_NANOS = 10_000_000_000L;

    private final Platform platform;
    private final SkippedTime skipped;

    /** The cluster's time minus {@link #monotonicMillis}. */
    private volatile long offsetMillis;

    private long sampledAt;

    /** @param local the clock of the node or client, which counts until the first sample */
    public FeedClock(Platform platform, ClusterClock local) {
        this.platform = platform;
        this.sampledAt = platform.nanoTime() - MAX_SAMPLE_AGE_NANOS;
        this.skipped = local.skipped();
        this.offsetMillis = local.lower() - monotonicMillis();
    }

    /** Returns the time that a test has skipped so far. */
    long skippedMillis() {
        return skipped.totalMillis();
    }

    /** Returns true if a test may skip time, of which no timer is notified. */
    public boolean maySkip() {
        return skipped != SkippedTime.NONE;
    }

    /**
     * Records the time in a result.
     *
     * @param skippedAtSend {@link #skippedMillis} when the query was sent. If time has been skipped since, it is unknown
     *     whether the result includes that time, so the sample is ignored
     */
    synchronized void recordSample(long clusterMillis, long skippedAtSend) {
        long now = platform.nanoTime();
        long offset = clusterMillis - now / NANOS_PER_MILLI - skippedAtSend;
        if (skippedMillis() == skippedAtSend && (offset >= offsetMillis || now - sampledAt >= MAX_SAMPLE_AGE_NANOS)) {
            offsetMillis = offset;
            sampledAt = now;
        }
    }

    /** Returns a time that never goes back, for measuring ages. It includes skipped time. */
    public long monotonicMillis() {
        return platform.nanoTime() / NANOS_PER_MILLI + skipped.totalMillis();
    }

    /** Returns the cluster's time, with which expiries are compared. */
    public long clusterMillis() {
        return clusterMillisAt(monotonicMillis());
    }

    /** Returns the siblings that have not expired at a time of the cluster. */
    public static List<Sibling> unexpired(List<Sibling> siblings, long now) {
        for (Sibling sibling : siblings) {
            if (sibling.hasExpired(now)) {
                return siblings.stream().filter(any -> !any.hasExpired(now)).toList();
            }
        }
        return siblings;
    }

    /** Converts a result of {@link #monotonicMillis} to the cluster's time. */
    public long clusterMillisAt(long monotonicMillis) {
        return monotonicMillis + offsetMillis;
    }
}
