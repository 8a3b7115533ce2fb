package io.whorl.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.BucketMismatchException;
import io.whorl.api.Codec;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WhorlLockProviderTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.builder(3).partitions(4).requestTimeout(Waits.LIMIT).start();
    }

    @AfterAll
    static void stop() {
        // An orderly close would wait for the locks that the tests have kept.
        cluster.advance(Duration.ofDays(1));
        cluster.close();
    }

    private static LockProvider provider(int index) {
        Whorl node = cluster.node(index);
        LockProvider provider = new WhorlLockProvider(node, "shedlock");
        return provider;
    }

    /** The caller's own time is far off, and must not matter. */
    private static LockConfiguration job(String name, int atMostHours, int atLeastHours) {
        return new LockConfiguration(
                Instant.EPOCH, name, HOUR.multipliedBy(atMostHours), HOUR.multipliedBy(atLeastHours));
    }

    private static Optional<SimpleLock> lock(int node, String name) {
        return provider(node).lock(job(name, 2, 0));
    }

    @Test
    void one_caller_has_a_lock_until_it_unlocks_even_with_an_interrupted_thread() {
        SimpleLock held = lock(0, "one").orElseThrow();
        assertThat(lock(0, "one")).isEmpty();
        assertThat(lock(1, "one")).isEmpty();

        Thread.currentThread().interrupt();
        held.unlock();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock(1, "one")).isPresent();
    }

    @Test
    void a_lock_ends_after_lockAtMostFor_and_its_former_owner_cannot_touch_the_next() {
        SimpleLock unlocking = lock(0, "most").orElseThrow();
        cluster.advance(HOUR.multipliedBy(3));
        SimpleLock extending = lock(1, "most").orElseThrow();

        unlocking.unlock();
        assertThat(lock(2, "most")).isEmpty();
        cluster.advance(HOUR.multipliedBy(3));
        assertThat(extending.extend(HOUR, Duration.ZERO)).isEmpty();
        assertThat(lock(2, "most")).isPresent();
    }

    @Test
    void a_lock_is_gone_with_its_bucket() {
        LockProvider provider = new WhorlLockProvider(cluster.node(0), "dropped");
        SimpleLock unlocking = provider.lock(job("first", 2, 1)).orElseThrow();
        SimpleLock extending = provider.lock(job("second", 2, 1)).orElseThrow();
        cluster.node(0).dropBucket("dropped");

        unlocking.unlock();
        assertThat(extending.extend(HOUR, Duration.ZERO)).isEmpty();
        assertThat(provider.lock(job("first", 2, 0))).isPresent();
    }

    @Test
    void an_extension_counts_from_now() {
        SimpleLock extended = lock(0, "longer")
                .orElseThrow()
                .extend(HOUR.multipliedBy(5), Duration.ZERO)
                .orElseThrow();
        cluster.advance(HOUR.multipliedBy(3));

        assertThat(lock(1, "longer")).isEmpty();
        extended.unlock();
        assertThat(lock(1, "longer")).isPresent();
    }

    @Test
    @Tag("slow")
    void a_short_job_runs_once_in_each_period_through_a_rolling_restart() {
        AtomicInteger runs = new AtomicInteger();
        Runnable task = runs::incrementAndGet;
        Runnable onAllInstances = () -> IntStream.range(0, 3)
                .parallel()
                .forEach(node ->
                        new DefaultLockingTaskExecutor(provider(node)).executeWithLock(task, job("nightly", 9, 1)));

        for (int period = 1; period <= 3; period++) {
            onAllInstances.run();
            cluster.stop(period - 1);
            cluster.restart(period - 1);
            onAllInstances.run();
            assertThat(runs).hasValue(period);
            cluster.advance(HOUR.multipliedBy(2));
        }
    }

    @Test
    void rejects_a_register_that_holds_other_data() {
        cluster.node(0).registers("shedlock", Codec.utf8(), Codec.utf8()).putIfAbsent("seat", "alice");

        assertThatThrownBy(() -> lock(0, "seat"))
                .isInstanceOf(BucketMismatchException.class)
                .hasMessageContaining("does not hold a lock of ShedLock");
    }
}
