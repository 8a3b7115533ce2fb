package io.whorl.core.feature.changes;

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
     * While more steps than this wait, pauses limit their rate. A response wakes a follower's thread, and a
     * thousand of them would take the processors away from the writers.
     */
    static final int MAX_WAITING_WITHOUT_PAUSE = 256;

    /** Once a step has waited for this long there are no pauses, because queries that time out are sent again. */
    static final long MAX_PAUSED_WAIT_NANOS = 4_000_000_000L;

    /** A turn ends early after this time, because a page of a listing takes far longer than a poll. */
    private static final long TURN_NANOS = 200_000L;

    /** The limit on the rate: 20,000 steps a second. */
    static final long NANOS_PER_STEP = 50_000L;

    /** Turns that are late by up to this time catch up, so the pauses cost nothing on a machine that is slow anyway. */
    private static final long MAX_CATCH_UP_NANOS = 20_000_000L;

    private record WaitingStep(Runnable work, long addedAt) {}

    private final Lane lane;
    private final Queue<WaitingStep> ordinary = new ConcurrentLinkedQueue<>();
    private final Queue<WaitingStep> urgent = new ConcurrentLinkedQueue<>();

    /** The steps that have not ended. A turn is queued, scheduled or running while this is not zero. */
    private final AtomicInteger waiting = new AtomicInteger();

    private boolean urgentGoesFirst;
    private long nextTurnAt;

    FollowQueue(Lane lane) {
        this.lane = lane;
        this.nextTurnAt = lane.nanoTime();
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
                lane.schedule(pauseAfter(steps), () -> lane.execute(this::runTurn));
            }
        }
    }

    private WaitingStep next() {
        urgentGoesFirst = !urgentGoesFirst;
        WaitingStep step = (urgentGoesFirst ? urgent : ordinary).poll();
        return step != null ? step : (urgentGoesFirst ? ordinary : urgent).poll();
    }

    private long pauseAfter(int steps) {
        long now = lane.nanoTime();
        if (waiting.get() <= MAX_WAITING_WITHOUT_PAUSE || isOverdue(ordinary, now) || isOverdue(urgent, now)) {
            return 0;
        }
        long pause = Math.max(nextTurnAt - now, -MAX_CATCH_UP_NANOS) + steps * NANOS_PER_STEP;
        nextTurnAt = now + pause;
        return Math.max(0, pause);
    }

    private static boolean isOverdue(Queue<WaitingStep> steps, long now) {
        WaitingStep oldest = steps.peek();
        return oldest != null && now - oldest.addedAt >= MAX_PAUSED_WAIT_NANOS;
    }
}
