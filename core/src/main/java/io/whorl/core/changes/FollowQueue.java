package io.whorl.core.changes;

import io.whorl.core.spi.Lane;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the work of followers on a lane, at a lower priority than the lane's other tasks. The work waits here, and enters
 * the lane's own queue as one short <em>turn</em> at a time. So it cannot fill that queue, and a request finds at most one
 * turn ahead of it. Work can be added on any thread.
 */
final class FollowQueue {
    static final int STEPS_PER_TURN = 16;

    /**
     * While more steps than this wait, each turn is followed by a pause. A response wakes a follower's thread, and a
     * thousand of them would take the processors away from the writers.
     */
    static final int MAX_WAITING_WITHOUT_PAUSE = 256;

    /** Once a step has waited for this long there are no pauses, because queries that time out are sent again. */
    static final long MAX_PAUSED_WAIT_NANOS = 4_000_000_000L;

    /** A turn ends early after this time, because a page of a listing takes far longer than a poll. */
    private static final long TURN_NANOS = 200_000L;

    /** The length of a pause, in multiples of the turn before it. */
    private static final int PAUSE_FACTOR = 4;

    private static final long MAX_PAUSE_NANOS = 5_000_000L;

    private record WaitingStep(Runnable work, long addedAt) {}

    private final Lane lane;
    private final Queue<WaitingStep> ordinary = new ConcurrentLinkedQueue<>();
    private final Queue<WaitingStep> urgent = new ConcurrentLinkedQueue<>();

    /** The steps that have not ended. A turn is queued, scheduled or running while this is not zero. */
    private final AtomicInteger waiting = new AtomicInteger();

    private boolean urgentGoesFirst;

    FollowQueue(Lane lane) {
        this.lane = lane;
    }

    /** @param isUrgent true to overtake the ordinary steps. The two kinds alternate, so neither starves. */
    void add(boolean isUrgent, Runnable work) {
        (isUrgent ? urgent : ordinary).add(new WaitingStep(work, lane.nanoTime()));
        if (waiting.getAndIncrement() == 0) {
            lane.execute(this::runTurn);
        }
    }

    int size() {
        return waiting.get();
    }

    private void runTurn() {
        long startedAt = lane.nanoTime();
        int steps = 0;
        try {
            do {
                steps++;
                next().work.run();
            } while (steps < Math.min(STEPS_PER_TURN, waiting.get()) && lane.nanoTime() - startedAt < TURN_NANOS);
        } finally {
            if (waiting.addAndGet(-steps) > 0) {
                // A timer runs on the lane's own thread. A task could run on that of a caller, and delay its return.
                lane.schedule(pauseNanos(startedAt), () -> lane.execute(this::runTurn));
            }
        }
    }

    private WaitingStep next() {
        urgentGoesFirst = !urgentGoesFirst;
        WaitingStep step = (urgentGoesFirst ? urgent : ordinary).poll();
        return step != null ? step : (urgentGoesFirst ? ordinary : urgent).poll();
    }

    private long pauseNanos(long turnStartedAt) {
        long now = lane.nanoTime();
        if (waiting.get() <= MAX_WAITING_WITHOUT_PAUSE || isOverdue(ordinary, now) || isOverdue(urgent, now)) {
            return 0;
        }
        return Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (now - turnStartedAt));
    }

    private static boolean isOverdue(Queue<WaitingStep> steps, long now) {
        WaitingStep oldest = steps.peek();
        return oldest != null && now - oldest.addedAt >= MAX_PAUSED_WAIT_NANOS;
    }
}
