package io.whorl.internal.lane;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Tests interleavings that need control of the lane's thread. {@link LaneContract} has the other tests. */
class CombiningLaneTest {
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private Thread laneThread;
    private final CombiningLane lane = new CombiningLane(
            this::newThread, 10, this::reportWhileThreadStarts, () -> false, null, HandOffPolicy.NEVER);

    private Thread newThread(Runnable task) {
        laneThread = new Thread(task);
        return laneThread;
    }

    private void reportWhileThreadStarts(Throwable failure) {
        failures.add(failure);
        if (Thread.currentThread() != laneThread) {
            lane.start();
            await().until(() -> LockSupport.getBlocker(laneThread) == lane);
        }
    }

    @Test
    void the_lane_thread_does_not_repeat_a_report_that_a_submitter_is_making() {
        RuntimeException failure = new IllegalArgumentException("deliberate");
        try {
            lane.execute(() -> {
                throw failure;
            });
        } finally {
            lane.beginClose();
            lane.awaitClosed();
        }

        assertThat(failures).containsExactly(failure);
    }
}
