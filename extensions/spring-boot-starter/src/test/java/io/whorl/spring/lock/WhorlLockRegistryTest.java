package io.whorl.spring.lock;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Locks;
import io.whorl.support.Waits;
import io.whorl.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

class WhorlLockRegistryTest {
    private static TestCluster cluster;
    private static Locks locks;
    private static WhorlLockRegistry registry;

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.builder(1).partitions(4).requestTimeout(Waits.LIMIT).start();
        locks = cluster.node(0).locks("spring-locks");
        registry = new WhorlLockRegistry(locks, Duration.ofHours(1));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static boolean tryLockOnAnotherThread(String key) {
        return CompletableFuture.supplyAsync(registry.obtain(key)::tryLock, task -> new Thread(task).start())
                .join();
    }

    @Test
    void a_lock_is_reentrant_for_its_thread_only() {
        registry.obtain("nested").lock();
        assertThat(registry.obtain("nested").tryLock()).isTrue();

        registry.obtain("nested").unlock();
        assertThat(tryLockOnAnotherThread("nested")).isFalse();
        registry.obtain("nested").unlock();
        assertThat(tryLockOnAnotherThread("nested")).isTrue();
        assertThatThrownBy(registry.obtain("nested")::unlock)
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("is not held by this thread");
    }

    @Test
    void a_registry_that_opens_its_bucket_continues_after_a_drop() {
        Lock lock = new WhorlLockRegistry("dropped", () -> cluster.node(0).locks("dropped"), Duration.ofHours(1))
                .obtain("job");
        lock.lock();
        lock.unlock();

        cluster.node(0).dropBucket("dropped");

        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
    }

    @Test
    void only_the_interruptible_methods_react_to_an_interrupt() {
        Lock lock = registry.obtain("interrupted");
        Thread.currentThread().interrupt();
        lock.lock();
        lock.unlock();

        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(locks.isLocked("interrupted")).isFalse();
    }

    @Test
    @Tag("slow")
    void the_next_call_reports_a_lost_lock() {
        Lock lock = registry.obtain("lost");
        lock.lock();
        locks.forceRelease("lost");
        await().pollInSameThread().until(() -> !lock.tryLock());

        lock.lock();
        locks.forceRelease("lost");
        assertThatIllegalStateException()
                .isThrownBy(() -> await().pollInSameThread().until(() -> {
                    lock.lock();
                    lock.unlock();
                    return false;
                }))
                .withMessageContaining("was lost while this thread held it");
    }

    @Test
    @Tag("slow")
    void a_leader_steps_down_when_its_lock_is_lost_and_can_lead_again() {
        List<String> events = new CopyOnWriteArrayList<>();
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry, new DefaultCandidate("a", "leader") {
                    @Override
                    public void onGranted(Context context) {
                        events.add("granted");
                    }

                    @Override
                    public void onRevoked(Context context) {
                        events.add("revoked");
                    }
                });
        initiator.start();
        try {
            await().until(() -> events.equals(List.of("granted")));
            locks.forceRelease("leader");
            await().until(() -> events.equals(List.of("granted", "revoked", "granted")));
        } finally {
            initiator.stop();
        }
        await().until(() -> !locks.isLocked("leader"));
    }

    @Test
    void rejects_a_key_that_is_no_text_and_a_lease_out_of_range() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> registry.obtain(7))
                .withMessageContaining("must be a String");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new WhorlLockRegistry(locks, Duration.ZERO))
                .withMessageContaining("expected a lease from");
    }
}
