package io.whorl.core.meter;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** The followers that run in this process: subscriptions, views and near caches. Thread-safe. */
public final class FollowerMeters {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final List<LongSupplier> lags = new CopyOnWriteArrayList<>();

    /** Adds a follower, as the supplier of its lag in nanoseconds. */
    public void add(LongSupplier lagNanos) {
        lags.add(lagNanos);
    }

    /** Removes the supplier that {@link #add} has received. */
    public void remove(LongSupplier lagNanos) {
        lags.remove(lagNanos);
    }

    /** Returns the number of followers. */
    public long count() {
        return lags.size();
    }

    /** Returns the highest lag of any follower, or 0 if there is none. */
    public long maxLagMillis() {
        return lags.stream().mapToLong(LongSupplier::getAsLong).max().orElse(0) / NANOS_PER_MILLI;
    }
}
