package io.whorl.spring.lock;

import io.whorl.api.DurationText;
import io.whorl.api.LockHeldException;
import io.whorl.api.Locks;
import io.whorl.api.RequestInterruptedException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * A lock registry for Spring Integration, on {@link Locks}. A lock is reentrant for its thread, and is renewed until that
 * thread unlocks it. The registry keeps nothing for a lock that is not held. Thread-safe.
 *
 * <p>A lock can be lost, for example in a network partition. The next call of its thread then reports that, and ends all of
 * the thread's holds: {@code tryLock} returns false, and {@code lock} and {@code unlock} throw {@link IllegalStateException}.
 * A {@code LockRegistryLeaderInitiator} therefore steps down at its next heartbeat.
 *
 * <p>If too few nodes respond for the whole wait, {@code tryLock} throws a {@link io.whorl.api.WhorlException}. The locks
 * have no conditions.
 */
public final class WhorlLockRegistry implements LockRegistry<Lock> {
    private static final Duration MIN_LEASE = Duration.ofMillis(100);
    private static final Duration MAX_LEASE = Duration.ofDays(1);
    private static final Duration FOREVER = Duration.ofDays(3_650);

    private final Supplier<Locks> locks;
    private final String bucket;
    private final Duration lease;
    private final Map<ThreadAndKey, ThreadHold> holds = new ConcurrentHashMap<>();

    private record ThreadAndKey(Thread thread, String key) {}

    private record ThreadHold(io.whorl.api.Lock lock, int count) {}

    /**
     * Creates a registry.
     *
     * @param lease how long a lock stays held after its owner has died, from 100 milliseconds to a day
     * @throws IllegalArgumentException if the lease is out of range
     */
    public WhorlLockRegistry(Locks locks, Duration lease) {
        this(Objects.requireNonNull(locks, "locks").name(), () -> locks, lease);
    }

    /** @param locks opens the bucket for each acquisition, so that the registry continues after the bucket was dropped */
    WhorlLockRegistry(String bucket, Supplier<Locks> locks, Duration lease) {
        this.bucket = bucket;
        this.locks = locks;
        this.lease = Objects.requireNonNull(lease, "lease");
        if (lease.compareTo(MIN_LEASE) < 0 || lease.compareTo(MAX_LEASE) > 0) {
            throw new IllegalArgumentException("the lease was " + DurationText.of(lease) + "; expected a lease from "
                    + DurationText.of(MIN_LEASE) + " to " + DurationText.of(MAX_LEASE));
        }
    }

    /**
     * Returns the lock with a name. All results for one name are the same lock. This method sends no request.
     *
     * @throws IllegalArgumentException if the key is not a {@code String}, or is empty
     */
    @Override
    public Lock obtain(Object lockKey) {
        if (Objects.requireNonNull(lockKey, "lockKey") instanceof String key && !key.isEmpty()) {
            return new RegistryLock(this, key);
        }
        throw new IllegalArgumentException("the key of a lock must be a String that is not empty, but was "
                + (lockKey instanceof String
                        ? "empty"
                        : "a " + lockKey.getClass().getName()));
    }

    /** Returns false if another owner has the lock for the whole wait, or if this thread has lost it. */
    private boolean acquire(String key, Duration wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        ThreadAndKey caller = new ThreadAndKey(Thread.currentThread(), key);
        ThreadHold hold = holds.get(caller);
        if (hold != null) {
            if (!hold.lock().isHeld()) {
                holds.remove(caller).lock().close();
                return false;
            }
            holds.put(caller, new ThreadHold(hold.lock(), hold.count() + 1));
            return true;
        }
        try {
            holds.put(caller, new ThreadHold(locks.get().acquire(key, lease, wait), 1));
            return true;
        } catch (LockHeldException e) {
            return false;
        } catch (RequestInterruptedException e) {
            Thread.interrupted();
            throw (InterruptedException) new InterruptedException(e.getMessage()).initCause(e);
        }
    }

    private boolean acquireUninterruptibly(String key, Duration wait) {
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    return acquire(key, wait);
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void release(String key) {
        ThreadAndKey caller = new ThreadAndKey(Thread.currentThread(), key);
        ThreadHold hold = holds.get(caller);
        if (hold == null) {
            throw new IllegalMonitorStateException(describe(key) + " is not held by this thread, or was lost");
        }
        boolean isHeld = hold.lock().isHeld();
        if (isHeld && hold.count() > 1) {
            holds.put(caller, new ThreadHold(hold.lock(), hold.count() - 1));
            return;
        }
        holds.remove(caller).lock().close();
        if (!isHeld) {
            throw lost(key);
        }
    }

    private IllegalStateException lost(String key) {
        return new IllegalStateException(
                describe(key) + " was lost while this thread held it, so another owner may have"
                        + " run at the same time. Its lease could not be renewed, it was released by force, or its node has closed");
    }

    private String describe(String key) {
        return "lock '" + key + "' of bucket '" + bucket + "'";
    }

    private record RegistryLock(WhorlLockRegistry registry, String key) implements Lock {
        @Override
        public void lock() {
            if (!registry.acquireUninterruptibly(key, FOREVER)) {
                throw registry.lost(key);
            }
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            if (!registry.acquire(key, FOREVER)) {
                throw registry.lost(key);
            }
        }

        @Override
        public boolean tryLock() {
            return registry.acquireUninterruptibly(key, Duration.ZERO);
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return registry.acquire(
                    key, Duration.ofNanos(Math.max(0, Math.min(unit.toNanos(time), FOREVER.toNanos()))));
        }

        @Override
        public void unlock() {
            registry.release(key);
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("the locks of a cluster have no conditions");
        }

        @Override
        public String toString() {
            return registry.describe(key);
        }
    }
}
