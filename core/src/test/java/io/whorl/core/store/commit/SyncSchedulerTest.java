package io.whorl.core.store.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.core.spi.Lane;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SyncSchedulerTest {
    private static final long INTERVAL = 100;

    private final ManualTimerLane lane = new ManualTimerLane();
    private final TestStorage storage = new TestStorage();
    private final SyncScheduler scheduler = newScheduler();

    @Test
    void schedulers_triggered_at_different_times_sync_at_the_same_instants() {
        SyncScheduler other = newScheduler();
        storage.holdsSyncs = true;
        List<Long> delays = new ArrayList<>();
        for (long at : new long[] {3, 40, 99}) {
            lane.now = at;
            scheduler.scheduleSync();
            other.scheduleSync();
            delays.addAll(lane.delays());
        }
        assertThat(delays).as("both schedule one sync for the same instant").containsExactly(97L, 97L);
        lane.now = 100;
        lane.fire();
        lane.now = 120;
        storage.finishSyncs();
        lane.run();
        scheduler.scheduleSync();
        lane.now = 199;
        other.scheduleSync();
        assertThat(lane.delays()).containsExactly(80L, 1L);
    }

    @Test
    void a_write_without_a_waiter_is_synced_within_the_interval() {
        for (long at = 0; at < 3 * INTERVAL; at++) {
            lane.now = at;
            scheduler.scheduleSync();
            long delay = lane.delays().get(0);
            assertThat(delay).as("at %d", at).isBetween(1L, INTERVAL);
            lane.fire();
            lane.run();
            lane.delays();
        }
    }

    @Test
    void a_waiter_triggers_a_sync_without_waiting_for_the_interval() {
        List<String> done = new ArrayList<>();
        scheduler.afterSync(() -> done.add("synced"));
        lane.run();
        assertThat(done).containsExactly("synced");
    }

    @Test
    void a_write_during_a_sync_becomes_durable_with_the_next_interval() {
        WrittenReplica replica = new WrittenReplica();
        storage.holdsSyncs = true;
        DotSet first = replica.write();
        lane.fire();
        DotSet second = replica.write();
        assertThat(replica.durable).isEqualTo(DotSet.empty());

        finishSync();
        assertThat(replica.durable).isEqualTo(first);

        lane.fire();
        finishSync();
        assertThat(replica.durable).isEqualTo(second);
    }

    @Test
    void a_waiter_that_arrives_during_a_sync_waits_for_the_next() {
        List<String> done = new ArrayList<>();
        storage.holdsSyncs = true;
        scheduler.afterSync(() -> done.add("first"));
        lane.run();
        scheduler.afterSync(() -> done.add("second"));

        finishSync();
        assertThat(done).containsExactly("first");

        finishSync();
        assertThat(done).containsExactly("first", "second");
    }

    @Test
    void a_failed_sync_makes_nothing_durable() {
        WrittenReplica replica = new WrittenReplica();
        storage.holdsSyncs = true;
        replica.write();
        lane.fire();

        storage.failSyncs();

        assertThatThrownBy(lane::run).hasMessageContaining("the disk is gone");
        assertThat(replica.durable).isEqualTo(DotSet.empty());
    }

    private void finishSync() {
        storage.finishSyncs();
        lane.run();
    }

    private final class WrittenReplica implements SyncScheduler.Participant {
        private DotSet seen = DotSet.empty();
        private DotSet durable = DotSet.empty();

        DotSet write() {
            seen = seen.join(DotSet.of(new Dot(new Actor(1, 0, ActorRole.REPLICA), seen.size() + 1)));
            scheduler.markDirty(this);
            return seen;
        }

        @Override
        public DotSet syncing() {
            return seen;
        }

        @Override
        public void markDurable(DotSet synced) {
            durable = synced;
        }
    }

    private SyncScheduler newScheduler() {
        return new SyncScheduler(lane, storage, INTERVAL, failure -> {
            throw failure;
        });
    }

    /** A lane whose time changes only when the test sets it. */
    private static final class ManualTimerLane implements Lane {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private List<Runnable> timers = new ArrayList<>();
        private List<Long> delays = new ArrayList<>();
        private long now;

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public boolean offer(Runnable task) {
            return tasks.add(task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            delays.add(delayNanos);
            timers.add(task);
            return () -> timers.remove(task);
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public long wallMillis() {
            return now;
        }

        List<Long> delays() {
            List<Long> requested = delays;
            delays = new ArrayList<>();
            return requested;
        }

        void fire() {
            List<Runnable> due = timers;
            timers = new ArrayList<>();
            due.forEach(Runnable::run);
        }

        void run() {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }
    }
}
