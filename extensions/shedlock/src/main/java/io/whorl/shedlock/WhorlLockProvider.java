package io.whorl.shedlock;

import io.whorl.BucketOperations;
import io.whorl.api.AccessDeniedException;
import io.whorl.api.Codec;
import io.whorl.api.Outcome;
import io.whorl.api.OverloadedException;
import io.whorl.api.QuorumUnavailableException;
import io.whorl.api.Registers;
import io.whorl.api.ReplicasFailedException;
import io.whorl.api.RequestTimedOutException;
import io.whorl.api.WhorlException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A lock provider for ShedLock. Each lock is a {@linkplain Registers register} that holds the time at which the lock ends.
 * One caller has a lock until it unlocks, or until {@code lockAtMostFor} has passed. An unlocked lock stays taken until
 * {@code lockAtLeastFor} has passed, even if its node stops. Thread-safe.
 *
 * <p>Times are those of {@link BucketOperations#clusterTime}, so one wrong clock does not shorten a lock.
 * While a majority of the register's replicas is unreachable, the methods throw a {@link WhorlException}, and ShedLock does
 * not run the job. Only {@code unlock} first keeps trying for 15 seconds.
 *
 * <p>{@link io.whorl.api.Locks} would not do here, because it renews a lock beyond {@code lockAtMostFor}, and releases it
 * when its node stops.
 */
public final class WhorlLockProvider implements ExtensibleLockProvider {
    /** An acquisition with an unknown outcome may hold the lock, and then no instance would run the job. */
    private static final int MAX_ATTEMPTS = 3;

    /** A shutdown waits for a job's unlock, and Spring and Kubernetes give a shutdown 30 s. */
    private static final Duration MAX_UNLOCK_WAIT = Duration.ofSeconds(15);

    private static final Duration UNLOCK_RETRY_PAUSE = Duration.ofMillis(200);
    private static final Duration MAX_DURATION = ChronoUnit.MILLENNIA.getDuration();

    /** Not the JDK's random UUIDs, which the tests of applications replace with a constant. */
    private static final SecureRandom OWNERS = new SecureRandom();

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
        registers();
    }

    /** Opens the bucket for each call, so that jobs continue after it was dropped. */
    private Registers<String, String> registers() {
        try {
            return whorl.registers(bucket, Codec.utf8(), Codec.utf8());
        } catch (AccessDeniedException e) {
            throw new AccessDeniedException(
                    "ShedLock needs the bucket '" + bucket + "'. If it does not exist, create it"
                            + " once with 'whorl bucket create " + bucket + " --registers': " + e.getMessage());
        }
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        return take(configuration, new UUID(OWNERS.nextLong(), OWNERS.nextLong()).toString(), true);
    }

    /** Acquires a lock that is free, or extends one that the owner holds. */
    private Optional<SimpleLock> take(LockConfiguration configuration, String owner, boolean mayBeFree) {
        Duration atMost = capped(configuration.getLockAtMostFor());
        Duration atLeast = capped(configuration.getLockAtLeastFor());
        return change(configuration.getName(), (stored, now) -> {
                    boolean mayTake = stored.filter(lease -> lease.isHeldAt(now))
                            .map(lease -> lease.owner().equals(owner))
                            .orElse(mayBeFree);
                    return mayTake ? Optional.of(new JobLease(now.plus(atMost), owner)) : stored;
                })
                .filter(lease -> lease.owner().equals(owner) && (mayBeFree || lease.isHeldAt(whorl.clusterTime())))
                .map(lease -> new HeldJobLock(
                        configuration, owner, lease.end().minus(atMost).plus(atLeast)));
    }

    private static Duration capped(Duration duration) {
        return duration.compareTo(MAX_DURATION) > 0 ? MAX_DURATION : duration;
    }

    /**
     * Changes a lock's register, and returns its value afterwards.
     *
     * @param function receives the stored lease and the time. It must be idempotent, because unknown outcomes are retried
     */
    private Optional<JobLease> change(
            String name, BiFunction<Optional<JobLease>, Instant, Optional<JobLease>> function) {
        Registers<String, String> registers = registers();
        for (int attempt = 1; ; attempt++) {
            try {
                return registers
                        .compute(
                                name,
                                stored -> function.apply(parse(name, stored), whorl.clusterTime())
                                        .map(JobLease::text))
                        .current()
                        .map(held -> JobLease.parse(held.value(), bucket, name));
            } catch (WhorlException e) {
                if (e.outcome() != Outcome.UNKNOWN
                        || attempt == MAX_ATTEMPTS
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private Optional<JobLease> parse(String name, Optional<String> stored) {
        return stored.map(text -> JobLease.parse(text, bucket, name));
    }

    private final class HeldJobLock extends AbstractSimpleLock {
        private final String owner;
        private final Instant earliestEnd;

        HeldJobLock(LockConfiguration configuration, String owner, Instant earliestEnd) {
            super(configuration);
            this.owner = owner;
            this.earliestEnd = earliestEnd;
        }

        /** A job often ends by an interrupt, which must not leave the lock taken for all of {@code lockAtMostFor}. */
        @Override
        protected void doUnlock() {
            boolean wasInterrupted = Thread.interrupted();
            try {
                unlockOnceAvailable();
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        /** Outlasts a short outage, after which the job would otherwise be skipped until {@code lockAtMostFor} has passed. */
        private void unlockOnceAvailable() {
            long deadline = System.nanoTime() + MAX_UNLOCK_WAIT.toNanos();
            while (true) {
                try {
                    change(lockConfiguration.getName(), this::unlocked);
                    return;
                } catch (QuorumUnavailableException
                        | RequestTimedOutException
                        | ReplicasFailedException
                        | OverloadedException e) {
                    if (System.nanoTime() - deadline >= 0
                            || Thread.currentThread().isInterrupted()) {
                        throw e;
                    }
                    LockSupport.parkNanos(this, UNLOCK_RETRY_PAUSE.toNanos());
                }
            }
        }

        private Optional<JobLease> unlocked(Optional<JobLease> stored, Instant now) {
            if (stored.filter(lease -> lease.owner().equals(owner)).isEmpty()) {
                return stored;
            }
            return Optional.of(new JobLease(earliestEnd, owner)).filter(lease -> lease.isHeldAt(now));
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            return take(extended, owner, false);
        }
    }
}
