package io.whorl.internal.lane;

import static io.whorl.races.Race.require;

import io.whorl.races.Race;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The lane's own thread is not started, so that it cannot pick up a task that the other threads have lost. */
@Tag("slow")
class CombiningLaneRaceTest {
    @Test
    void tasks_of_two_submitters_run_one_at_a_time_and_none_is_left_behind() throws Exception {
        Race.explore(TwoSubmitters.class);
    }

    public static final class TwoSubmitters extends CarriedLane {
        @Override
        public void first() {
            lane.offer(this::task);
        }

        @Override
        public void second() {
            lane.execute(this::task);
        }
    }

    @Test
    void a_task_that_is_posted_while_the_carrier_runs_is_not_left_behind() throws Exception {
        Race.explore(PostAndCarrier.class);
    }

    public static final class PostAndCarrier extends CarriedLane {
        public PostAndCarrier() {
            lane.post(this::task);
        }

        @Override
        public void first() {
            lane.post(this::task);
        }

        @Override
        public void second() {
            runCarrier();
        }
    }

    public abstract static class CarriedLane implements Race {
        private final Queue<Runnable> carrier = new ConcurrentLinkedQueue<>();
        final CombiningLane lane =
                new CombiningLane(Thread::new, 16, thrown -> {}, () -> false, carrier::add, HandOffPolicy.NEVER);
        private int completed;

        void task() {
            if (lane.isCurrent()) {
                completed++;
            }
        }

        void runCarrier() {
            for (Runnable next = carrier.poll(); next != null; next = carrier.poll()) {
                next.run();
            }
        }

        @Override
        public void verify() {
            runCarrier();
            require(completed == 2, "each task has run once, on the thread that owned the lane");
            require(!lane.hasWork(), "the lane is idle");
        }
    }
}
