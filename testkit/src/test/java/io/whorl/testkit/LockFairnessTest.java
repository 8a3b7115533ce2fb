package io.whorl.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whorl.api.Codec;
import io.whorl.api.Lock;
import io.whorl.api.LockHeldException;
import io.whorl.api.Locks;
import io.whorl.api.Registers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the order in which waiters get a lock. */
class LockFairnessTest {
    private static final Duration LEASE = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SHORTEST_GRACE = Duration.ofMillis(400);
    private static final String KEY = "job";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = TestCluster.builder(3).partitions(8).requestTimeout(TIMEOUT).start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        cluster.close();
    }

    private Locks locks(int node) {
        return cluster.node(node).locks("jobs");
    }

    private Registers<String, byte[]> registers() {
        return cluster.node(0).registers("jobs", Codec.utf8(), Codec.bytes());
    }

    private void awaitWaiters(long count) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> registers().scan().stream()
                                .filter(entry -> !entry.getKey().equals(KEY))
                                .count()
                        == count);
    }

    /** Lets all contenders take the lock in a loop, and returns the index of the contender that had each turn. */
    private List<Integer> compete(List<Locks> contenders, int threadsEach, int turns) throws Exception {
        List<Integer> winners = new CopyOnWriteArrayList<>();
        List<Long> tokens = new CopyOnWriteArrayList<>();
        AtomicInteger inside = new AtomicInteger();
        List<Future<?>> loops = new ArrayList<>();
        Lock gate = locks(0).acquire(KEY, LEASE, TIMEOUT);
        for (int i = 0; i < contenders.size() * threadsEach; i++) {
            int contender = i % contenders.size();
            loops.add(threads.submit(() -> {
                while (winners.size() < turns) {
                    try (Lock lock = contenders.get(contender).acquire(KEY, LEASE, TIMEOUT)) {
                        assertThat(inside.incrementAndGet()).isOne();
                        winners.add(contender);
                        tokens.add(lock.token());
                        inside.decrementAndGet();
                    }
                }
            }));
        }
        awaitWaiters(contenders.size());
        gate.close();
        for (Future<?> loop : loops) {
            loop.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        return winners.subList(0, turns);
    }

    private static void assertEachHasAFifth(List<Integer> winners) {
        for (int contender = 0; contender < 3; contender++) {
            assertThat(Collections.frequency(winners, contender))
                    .as("turns of contender %d in %s", contender, winners)
                    .isGreaterThanOrEqualTo(winners.size() / 5);
        }
    }

    @ParameterizedTest(name = "with a client: {0}, threads each: {1}")
    @CsvSource({"false, 1", "true, 1", "true, 21"})
    @Tag("slow")
    void three_contenders_each_get_a_fifth_of_the_turns(boolean withClient, int threadsEach) throws Exception {
        Locks third = withClient ? cluster.client().locks("jobs") : locks(2);

        assertEachHasAFifth(compete(List.of(locks(0), locks(1), third), threadsEach, 450));

        awaitWaiters(0);
    }

    @Test
    @Tag("slow")
    void a_distant_contender_is_not_starved_by_near_ones() throws Exception {
        cluster.slow(0, 2, Duration.ofMillis(10));
        cluster.slow(1, 2, Duration.ofMillis(10));
        AtomicBoolean done = new AtomicBoolean();
        Lock gate = locks(0).acquire(KEY, LEASE, TIMEOUT);
        List<Future<?>> near = List.of(takeTurnsUntil(done, locks(0)), takeTurnsUntil(done, locks(1)));
        awaitWaiters(near.size());
        gate.close();

        // Its share is not checked: the faster the machine, the more turns the others take while it rejoins the queue.
        for (int turn = 0; turn < 10; turn++) {
            locks(2).acquire(KEY, LEASE, TIMEOUT).close();
        }

        done.set(true);
        for (Future<?> contender : near) {
            contender.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private Future<?> takeTurnsUntil(AtomicBoolean done, Locks contender) {
        return threads.submit(() -> {
            while (!done.get()) {
                contender.acquire(KEY, LEASE, TIMEOUT).close();
            }
        });
    }

    @Test
    void waiters_get_the_lock_in_the_order_of_their_arrival() throws Exception {
        // A waiter that stalls for its grace period is rightly overtaken, so a slow round in another order is repeated.
        Round round = queueAndRelease();
        for (int repeats = 0; repeats < 2 && round.mayHaveOvertaken(); repeats++) {
            awaitWaiters(0);
            round = queueAndRelease();
        }

        assertThat(round.tokens()).isSorted();
    }

    /** The waiters' tokens in the order of arrival, and the time from the release until all had had their turn. */
    private record Round(List<Long> tokens, Duration time) {
        boolean mayHaveOvertaken() {
            return time.compareTo(SHORTEST_GRACE) >= 0
                    && !tokens.equals(tokens.stream().sorted().toList());
        }
    }

    private Round queueAndRelease() throws Exception {
        long releasedAt;
        List<Locks> waiters = List.of(locks(2), cluster.client().locks("jobs"), locks(1));
        List<Future<Long>> tokens = new ArrayList<>();
        try (Lock gate = locks(0).acquire(KEY, LEASE, TIMEOUT)) {
            for (Locks waiter : waiters) {
                tokens.add(threads.submit(() -> {
                    try (Lock lock = waiter.acquire(KEY, LEASE, TIMEOUT)) {
                        return lock.token();
                    }
                }));
                awaitWaiters(tokens.size());
            }
            assertThat(gate.isHeld()).isTrue();
            releasedAt = System.nanoTime();
        }

        List<Long> inOrderOfArrival = new ArrayList<>();
        for (Future<Long> token : tokens) {
            inOrderOfArrival.add(token.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
        return new Round(inOrderOfArrival, Duration.ofNanos(System.nanoTime() - releasedAt));
    }

    @Test
    void a_caller_that_tries_in_a_loop_does_not_starve_a_waiter() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        Future<?> spinner = threads.submit(() -> {
            while (!done.get()) {
                locks(0).tryAcquire(KEY, LEASE).ifPresent(Lock::close);
            }
        });

        for (int turn = 0; turn < 10; turn++) {
            cluster.client().locks("jobs").acquire(KEY, LEASE, TIMEOUT).close();
        }

        done.set(true);
        spinner.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(locks(1).isLocked(KEY)).isFalse();
    }

    @Test
    void a_dead_waiter_is_overtaken_and_removed() {
        Lock gate = locks(0).acquire(KEY, LEASE, TIMEOUT);
        Locks doomed = locks(2);
        threads.submit(() -> doomed.acquire(KEY, LEASE, TIMEOUT));
        awaitWaiters(1);
        cluster.crash(2);
        gate.close();

        Optional<Lock> next = locks(1).tryAcquire(KEY, LEASE);

        assertThat(next).isPresent();
        awaitWaiters(0);
    }

    @Test
    void a_waiter_that_gives_up_or_is_interrupted_leaves_the_queue() {
        locks(0).acquire(KEY, LEASE, TIMEOUT);
        assertThatThrownBy(() -> locks(1).acquire(KEY, LEASE, Duration.ofMillis(100)))
                .isInstanceOf(LockHeldException.class);
        awaitWaiters(0);

        Future<Lock> waiter = threads.submit(() -> locks(1).acquire(KEY, LEASE, TIMEOUT));
        awaitWaiters(1);
        assertThatThrownBy(() -> locks(1).acquire(KEY, LEASE, Duration.ofMillis(100)))
                .as("a thread behind the waiter")
                .isInstanceOf(LockHeldException.class);
        waiter.cancel(true);

        awaitWaiters(0);
    }

    @Test
    @Tag("slow")
    void a_waiter_that_is_interrupted_before_its_entry_is_acknowledged_leaves_the_queue() {
        locks(0).acquire(KEY, LEASE, TIMEOUT);
        Locks distant = locks(1);
        // Nodes 0 and 2 show the entry while the acknowledgement is still on its way to node 1.
        cluster.slow(0, 1, Duration.ofMillis(200));
        cluster.slow(2, 1, Duration.ofMillis(200));
        Future<Lock> waiter = threads.submit(() -> distant.acquire(KEY, LEASE, TIMEOUT));
        awaitWaiters(1);

        waiter.cancel(true);

        awaitWaiters(0);
    }

    @Test
    void a_waiter_gets_the_lock_of_an_owner_of_an_older_release_without_disturbing_it() throws Exception {
        byte[] oldOwner = ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(LEASE.toNanos())
                .putLong(1)
                .putLong(2)
                .array();
        long version =
                registers().putIfAbsent(KEY, oldOwner).current().orElseThrow().version();
        Future<Lock> waiter = threads.submit(() -> locks(1).acquire(KEY, LEASE, TIMEOUT));
        awaitWaiters(1);

        assertThat(registers().remove(KEY, version).applied()).isTrue();

        assertThat(waiter.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).token()).isGreaterThan(version);
        assertThat(ByteBuffer.wrap(registers().get(KEY).orElseThrow().value()).getLong())
                .as("the lease, where an older release reads it")
                .isEqualTo(LEASE.toNanos());
    }
}
