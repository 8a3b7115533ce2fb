package io.whorl.core.feature.register;

/**
 * Measures how long a lease has gone without a renewal, for a caller that may take it over: that of a lock, or of a consumer
 * in a group. Every renewal changes the lease's version. The age comes from the replicas' reports and the caller's own clock,
 * so the clocks of two machines are never compared.
 */
public final class LeaseObserver {
    private boolean hasObserved;
    private long observedVersion;
    private long observedSince;

    /**
     * Records that the lease had the given version at the given time on the caller's clock.
     *
     * @param reportedNanos the least age of that version according to the replicas; 0 if unknown
     */
    public void observe(long version, long reportedNanos, long now) {
        long knownNanos = hasObserved && version == observedVersion ? ageNanos(now) : 0;
        hasObserved = true;
        observedVersion = version;
        observedSince = now - Math.max(reportedNanos, knownNanos);
    }

    /** Returns the least age of the version that was observed last. */
    public long ageNanos(long now) {
        return now - observedSince;
    }

    /** Returns true if that version has outlived its owner's lease, so that the lease may be taken over. */
    public boolean hasExpired(long leaseNanos, long now) {
        return ageNanos(now) > leaseNanos;
    }
}
