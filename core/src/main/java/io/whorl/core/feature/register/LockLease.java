package io.whorl.core.feature.register;

/**
 * The lease of a lock, or of a consumer's partitions, as its owner sees it. The lease starts when the last successful renewal
 * was sent. It therefore ends before a {@link LeaseObserver} lets another caller take over, provided that their clocks run at the
 * same rate.
 */
public final class LockLease {
    /** How often an owner renews its lock during one lease. */
    public static final int RENEWALS_PER_LEASE = 3;

    /** How long a closing node or client waits for a release. It takes that long if replicas are unresponsive, or a job runs. */
    public static final long RELEASE_TIMEOUT_NANOS = 5_000_000_000L;

    private static final long MIN_PAUSE_NANOS = 1_000_000L;

    private final long token;
    private final long leaseNanos;
    private long version;
    private long heldUntil;

    /**
     * @param token the register version with which the lock was acquired
     * @param acquiredAt when the request that acquired the lock was sent
     */
    public LockLease(long token, long leaseNanos, long acquiredAt) {
        this.token = token;
        this.leaseNanos = leaseNanos;
        this.version = token;
        this.heldUntil = acquiredAt + leaseNanos;
    }

    /** Returns the fencing token, which grows with every acquisition of the same lock. */
    public long token() {
        return token;
    }

    /** Returns the latest known version of the lock's register. */
    public long version() {
        return version;
    }

    /** Returns true if the lease is still valid, so that no other caller can have the lock. */
    public boolean isHeld(long now) {
        return remainingNanos(now) > 0;
    }

    /** Returns the time that is left of the lease; negative after it has expired. */
    public long remainingNanos(long now) {
        return heldUntil - now;
    }

    /** Returns how long the owner waits before it renews the lock, or checks it again. */
    public long pauseNanos(long now) {
        return Math.max(MIN_PAUSE_NANOS, Math.min(leaseNanos / RENEWALS_PER_LEASE, remainingNanos(now) / 2));
    }

    /** Records that a read has found the lock still owned, with the given version. This does not extend the lease. */
    public void onConfirmed(long newVersion) {
        version = Math.max(version, newVersion);
    }

    /** Ends the lease earlier, because its owner gives it up, or a test has skipped time without renewing it. */
    public void shorten(long nanos) {
        heldUntil -= nanos;
    }

    /** Records a successful renewal whose request was sent at the given time. */
    public void onRenewed(long newVersion, long sentAt) {
        onConfirmed(newVersion);
        heldUntil = sentAt + leaseNanos;
    }
}
