package io.whorl.internal.lane;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.spi.Lane;
import io.whorl.support.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tests that every implementation of lanes must pass. */
abstract class LaneContract {
    static final int CAPACITY = 1_000;

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private LaneGroup group;
    private Lane lane;

    abstract LaneGroup open(int count, int capacity, Consumer<Throwable> failures);

    @BeforeEach
    void open_lanes() {
        group = open(2, CAPACITY, failures::add);
        lane = group.data().get(0);
    }

    @AfterEach
    void close_lanes() {
        group.close();
    }

    @Test
    void runs_tasks_from_many_threads_one_at_a_time_and_in_submission_order_per_thread() throws InterruptedException {
        int threads = 8;
        int tasksPerThread = 20_000;
        AtomicBoolean busy = new AtomicBoolean();
        AtomicInteger overlaps = new AtomicInteger();
        List<List<Integer>> ran = new ArrayList<>();
        List<Thread> submitters = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(threads * tasksPerThread);
        for (int t = 0; t < threads; t++) {
            List<Integer> order = new ArrayList<>();
            ran.add(order);
            Thread thread = new Thread(() -> {
                for (int i = 0; i < tasksPerThread; i++) {
                    int number = i;
                    lane.execute(() -> {
                        overlaps.addAndGet(busy.compareAndSet(false, true) ? 0 : 1);
                        order.add(number);
                        busy.set(false);
                        done.countDown();
                    });
                }
            });
            submitters.add(thread);
            thread.start();
        }
        assertThat(done.await(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        for (Thread thread : submitters) {
            thread.join();
        }
        assertThat(overlaps).hasValue(0);
        assertThat(ran)
                .allSatisfy(
                        numbers -> assertThat(numbers).hasSize(tasksPerThread).isSorted());
    }

    @Test
    void a_single_task_submitted_to_an_idle_lane_always_runs() throws InterruptedException {
        for (int i = 0; i < 20_000; i++) {
            CountDownLatch ran = new CountDownLatch(1);
            lane.execute(ran::countDown);
            assertThat(ran.await(Waits.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as("task %d", i)
                    .isTrue();
        }
    }

    @Test
    void two_lanes_that_submit_to_each_other_never_nest_and_lose_nothing() throws InterruptedException {
        Lane other = group.data().get(1);
        CountDownLatch done = new CountDownLatch(1);
        AtomicInteger nested = new AtomicInteger();
        AtomicInteger left = new AtomicInteger(50_000);
        lane.execute(() -> bounce(lane, other, left, nested, done));
        assertThat(done.await(Waits.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(nested).hasValue(0);
    }

    private static void bounce(Lane here, Lane there, AtomicInteger left, AtomicInteger nested, CountDownLatch done) {
        nested.addAndGet(there.isCurrent() ? 1 : 0);
        if (left.decrementAndGet() <= 0) {
            done.countDown();
        } else {
            there.execute(() -> bounce(there, here, left, nested, done));
        }
    }

    @Test
    void a_full_inbox_rejects_offer_but_accepts_execute() throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Thread blocker = new Thread(() -> lane.execute(() -> {
            blocked.countDown();
            awaitQuietly(release);
        }));
        blocker.start();
        blocked.await();
        AtomicInteger ran = new AtomicInteger();
        int accepted = 0;
        while (accepted <= CAPACITY && lane.offer(ran::incrementAndGet)) {
            accepted++;
        }
        assertThat(accepted).isBetween(CAPACITY - 1, CAPACITY);
        lane.execute(ran::incrementAndGet);
        release.countDown();
        int expected = accepted + 1;
        await().untilAsserted(() -> assertThat(ran).hasValue(expected));
        blocker.join();
        assertThat(lane.offer(() -> {})).isTrue();
    }

    @Test
    void runs_timers_in_order_of_due_time_and_never_early() throws InterruptedException {
        Queue<Integer> order = new ConcurrentLinkedQueue<>();
        long begun = lane.nanoTime();
        List<Long> early = new ArrayList<>();
        // A timer that is still in the inbox cannot overtake one that is due, so all are added in one turn.
        CountDownLatch release = blockLane();
        // The test's thread can be delayed between two calls, so each due time is known only within bounds.
        Map<Integer, Long> earliestDue = new HashMap<>();
        Map<Integer, Long> latestDue = new HashMap<>();
        for (int millis : new int[] {30, 10, 20, 5}) {
            earliestDue.put(millis, lane.nanoTime() - begun + millis * 1_000_000L);
            lane.schedule(millis * 1_000_000L, () -> {
                order.add(millis);
                long waited = lane.nanoTime() - begun;
                if (waited < millis * 1_000_000L || !lane.isCurrent()) {
                    early.add(waited);
                }
            });
            latestDue.put(millis, lane.nanoTime() - begun + millis * 1_000_000L);
        }
        release.countDown();
        await().until(() -> order.size() == 4);
        List<Integer> fired = List.copyOf(order);
        for (int i = 1; i < fired.size(); i++) {
            assertThat(earliestDue.get(fired.get(i - 1)))
                    .as("due times of timers that ran in the order %s", fired)
                    .isLessThanOrEqualTo(latestDue.get(fired.get(i)));
        }
        assertThat(early).isEmpty();
    }

    @Test
    void a_timer_set_by_a_task_runs_although_nothing_else_happens() {
        AtomicInteger fired = new AtomicInteger();
        lane.execute(() -> lane.schedule(2_000_000, () -> lane.schedule(2_000_000, fired::incrementAndGet)));
        await().untilAsserted(() -> assertThat(fired).hasValue(1));
    }

    @Test
    void a_cancelled_timer_does_not_run() throws InterruptedException {
        AtomicInteger fired = new AtomicInteger();
        AtomicInteger marker = new AtomicInteger();
        lane.execute(() -> {
            Lane.Timer timer = lane.schedule(1_000_000, fired::incrementAndGet);
            timer.cancel();
            timer.cancel();
        });
        // An idle lane could run the timer before this thread has cancelled it.
        CountDownLatch release = blockLane();
        Lane.Timer fromOutside = lane.schedule(1_000_000, fired::incrementAndGet);
        fromOutside.cancel();
        lane.schedule(10_000_000, marker::incrementAndGet);
        release.countDown();
        await().untilAsserted(() -> assertThat(marker).hasValue(1));
        assertThat(fired).hasValue(0);
    }

    @Test
    void a_task_that_throws_is_reported_and_does_not_stop_the_lane() {
        AtomicInteger ran = new AtomicInteger();
        lane.execute(() -> {
            throw new IllegalArgumentException("deliberate");
        });
        lane.schedule(1, () -> {
            throw new AssertionError("deliberate too");
        });
        await().untilAsserted(() -> assertThat(failures).hasSize(2));
        lane.execute(ran::incrementAndGet);
        await().untilAsserted(() -> assertThat(ran).hasValue(1));
    }

    @Test
    void a_failure_report_that_runs_out_of_memory_is_retried_and_does_not_block_the_lane() {
        AtomicInteger attempts = new AtomicInteger();
        Queue<Throwable> reported = new ConcurrentLinkedQueue<>();
        LaneGroup small = open(1, CAPACITY, thrown -> {
            if (attempts.incrementAndGet() <= 3) {
                throw new OutOfMemoryError("deliberate");
            }
            reported.add(thrown);
        });
        try {
            Lane only = small.data().get(0);
            only.execute(() -> {
                throw new OutOfMemoryError("the first");
            });
            assertThat(small.isCurrent()).as("this thread still runs the lane").isFalse();
            AtomicBoolean ran = new AtomicBoolean();
            only.execute(() -> ran.set(true));
            await().untilAsserted(() ->
                    assertThat(reported).extracting(Throwable::getMessage).contains("the first"));
            await().untilTrue(ran);
        } finally {
            small.close();
        }
    }

    @Test
    void knows_whether_it_is_current() throws InterruptedException {
        assertThat(lane.isCurrent()).isFalse();
        assertThat(group.isCurrent()).isFalse();
        List<Boolean> seen = new ArrayList<>();
        CountDownLatch ran = new CountDownLatch(1);
        lane.execute(() -> {
            seen.addAll(
                    List.of(lane.isCurrent(), group.isCurrent(), group.cluster().isCurrent()));
            ran.countDown();
        });
        ran.await();
        assertThat(seen).containsExactly(true, true, false);
        assertThat(lane.isCurrent()).isFalse();
    }

    @Test
    void nothing_runs_after_close_and_offers_are_rejected() {
        AtomicInteger ran = new AtomicInteger();
        Thread submitter = new Thread(() -> {
            while (lane.offer(ran::incrementAndGet) || group.cluster().offer(() -> {})) {
                Thread.onSpinWait();
            }
        });
        submitter.start();
        // The submitter ends early if both inboxes are full, but it has then submitted at least this many tasks.
        await().until(() -> ran.get() >= CAPACITY);
        group.close();
        int atClose = ran.get();
        await().until(() -> !submitter.isAlive());
        lane.execute(ran::incrementAndGet);
        lane.schedule(0, ran::incrementAndGet);
        group.close();
        assertThat(ran).hasValue(atClose);
        assertThat(lane.offer(() -> {})).isFalse();
    }

    /** Occupies the lane until the returned latch is released. The tasks submitted meanwhile then run in one turn. */
    private CountDownLatch blockLane() throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        new Thread(() -> lane.execute(() -> {
                    blocked.countDown();
                    awaitQuietly(release);
                }))
                .start();
        blocked.await();
        return release;
    }

    /**
     * Repeats an attempt that succeeds only on an idle lane. A lane's thread owns its lane briefly to check its timers,
     * and takes the tasks that it finds. Without a pause between the attempts, it might never release the lane.
     */
    static void awaitOnIdleLane(Callable<Boolean> attempt) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(10)).until(attempt);
    }

    static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
