package io.whorl.shedlock;

import io.whorl.BucketOperations;
import io.whorl.api.AccessDeniedException;
import io.whorl.api.Registers;
import io.whorl.api.WhorlException;
import io.whorl.internal.lock.JobLock;
import io.whorl.internal.lock.LocksHandle;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A lock provider for ShedLock. Each lock is a {@linkplain Registers register} that holds a lease.
 * One caller has a lock until it unlocks, or until {@code lockAtMostFor} has passed. An unlocked lock stays taken until
 * {@code lockAtLeastFor} has passed, even if its node stops. Thread-safe.
 *
 * <p>The register's replicas measure these times, so setting the clocks does not affect a lock. If restarts have interrupted
 * that measurement, {@link BucketOperations#clusterTime} ends the lock too.
 *
 * <p>While a majority of the register's replicas is unreachable, the methods throw a {@link WhorlException}, and ShedLock does
 * not run the job. But {@code extend} first retries until the lock ends, and {@code unlock} first waits for at least 15
 * seconds, and then keeps trying in the background.
 *
 * <p>A call that fails or is interrupted leaves no lock behind. A closing node or client waits up to five seconds for its
 * jobs to unlock. A job that runs on keeps its lock until {@code lockAtMostFor} has passed.
 *
 * <p>A replica loses its measurement of a lock's time if it restarts, moves or misses the write. Time in which its
 * machine is suspended does not count. {@code KeepAliveLockProvider} makes {@code unlock} wait while {@code extend}
 * retries.
 *
 * <p>ShedLock's {@code KeepAliveLockProvider} uses the wall clock of its own machine. It stops extending a lock if that
 * clock jumps past the lock's end.
 */
public final class WhorlLockProvider implements ExtensibleLockProvider {
    private final BucketOperations whorl;
    private final String bucket;

    /**
     * Creates a provider, and the bucket if it does not exist.
     *
     * @param whorl a node or a client
     * @param bucket the name of a bucket of registers that holds nothing else
     * @throws WhorlException for the same reasons as {@link BucketOperations#registers}
     */
    public WhorlLockProvider(BucketOperations whorl, String bucket) {
        this.whorl = Objects.requireNonNull(whorl, "whorl");
        this.bucket = Objects.requireNonNull(bucket, "bucket");
        locks();
    }

    /** Opens the bucket for each call, so that jobs continue after it was dropped. */
    private LocksHandle locks() {
        try {
            return (LocksHandle) whorl.locks(bucket);
        } catch (AccessDeniedException e) {
            throw new AccessDeniedException(
                    "ShedLock needs the bucket '" + bucket + "'. If it does not exist, create it"
                            + " once with 'whorl bucket create " + bucket + " --registers': " + e.getMessage());
        }
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        return locks().tryAcquireForJob(
                        configuration.getName(), configuration.getLockAtMostFor(), configuration.getLockAtLeastFor())
                .map(lock -> new HeldJobLock(configuration, lock));
    }

    private static final class HeldJobLock extends AbstractSimpleLock {
        private final JobLock lock;

        HeldJobLock(LockConfiguration configuration, JobLock lock) {
            super(configuration);
            this.lock = lock;
        }

        @Override
        protected void doUnlock() {
            lock.release();
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            return lock.extend(extended.getLockAtMostFor(), extended.getLockAtLeastFor())
                    ? Optional.of(new HeldJobLock(extended, lock))
                    : Optional.empty();
        }
    }
}
