package io.whorl.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/**
 * Runs ShedLock's own tests of a provider. They expect a lock of two seconds to outlast some calls, which a busy machine does
 * not ensure. Times of a second or more are therefore stretched, and the cluster's clock skips the waits.
 */
@Tag("slow")
class ShedLockSuiteTest extends AbstractExtensibleLockProviderIntegrationTest {
    private static TestCluster cluster;

    private final WhorlLockProvider provider = new WhorlLockProvider(cluster.node(0), "shedlock");

    private record StretchedLock(SimpleLock lock) implements SimpleLock {
        @Override
        public void unlock() {
            lock.unlock();
        }

        @Override
        public Optional<SimpleLock> extend(Duration atMost, Duration atLeast) {
            return lock.extend(stretched(atMost), stretched(atLeast)).map(StretchedLock::new);
        }
    }

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.builder(1).partitions(2).requestTimeout(Waits.LIMIT).start();
    }

    @AfterEach
    void endAllLocks() {
        cluster.advance(Duration.ofDays(7));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Duration stretched(Duration time) {
        return time.toSeconds() == 0 ? time : time.multipliedBy(1_000);
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return job -> provider.lock(new LockConfiguration(
                        Instant.EPOCH,
                        job.getName(),
                        stretched(job.getLockAtMostFor()),
                        stretched(job.getLockAtLeastFor())))
                .map(StretchedLock::new);
    }

    @Override
    protected void sleepFor(Duration time) {
        cluster.advance(stretched(time));
    }

    /** The inherited method sleeps in real time. */
    @Override
    protected void doTestShouldLockAtLeastFor(int marginMillis) {
        getLockProvider()
                .lock(lockConfig(LOCK_NAME1, Duration.ofMinutes(1), LOCK_AT_LEAST_FOR))
                .orElseThrow()
                .unlock();
        assertLocked(LOCK_NAME1);
        sleepFor(LOCK_AT_LEAST_FOR.plusSeconds(1));
        assertUnlocked(LOCK_NAME1);
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(provider.lock(lockConfig(name))).isEmpty();
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(provider.lock(lockConfig(name))).hasValueSatisfying(SimpleLock::unlock);
    }
}
