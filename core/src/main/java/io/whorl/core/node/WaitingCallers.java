package io.whorl.core.node;

import io.whorl.core.spi.Lane;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The requests of callers that wait for a lane's turn. Behind a slow disk the turn may come long after the deadline, but a caller is told
 * by then: while somebody waits the lane looks now and then for those whose time is over, and their turn passes without them.
 */
final class WaitingCallers {
    /** How late a caller is told at the most, on a lane that keeps its timers. */
    private static final long PACE_NANOS = 20_000_000L;

    private final Lane lane;
    private final Queue<Waiting> queue = new ConcurrentLinkedQueue<>();
    private boolean watching;

    WaitingCallers(Lane lane) {
        this.lane = lane;
    }

    /** A request that begins when this runs, on the lane, unless it has expired. */
    abstract static class Waiting implements Runnable {

        private final long deadline;

        /** Written on the lane alone. */
        private volatile boolean over;

        /** @param deadline an instant of the lane's time */
        Waiting(long deadline) {
            this.deadline = deadline;
        }

        static Waiting of(long deadline, Runnable begin, Runnable expire) {
            return new Waiting(deadline) {
                @Override
                void begin() {
                    begin.run();
                }

                @Override
                void expire() {
                    expire.run();
                }
            };
        }

        abstract void begin();

        /** Tells the caller that nothing was done in time. */
        abstract void expire();

        @Override
        public void run() {
            if (!over) {
                over = true;
                begin();
            }
        }

        boolean isOver() {
            return over;
        }

        long deadline() {
            return deadline;
        }
    }

    /** The lane has accepted a request; on any thread, and perhaps after it was begun. */
    void add(Waiting waiting) {
        if (!waiting.over) {
            queue.add(waiting);
        }
    }

    /** On the lane, with whatever it does: those who wait will be looked at soon. */
    void watch() {
        for (Waiting oldest = queue.peek(); oldest != null && oldest.over; oldest = queue.peek()) {
            queue.poll();
        }
        if (!watching && !queue.isEmpty()) {
            watching = true;
            lane.schedule(PACE_NANOS, this::look);
        }
    }

    private void look() {
        watching = false;
        long now = lane.nanoTime();
        for (Iterator<Waiting> each = queue.iterator(); each.hasNext(); ) {
            Waiting waiting = each.next();
            if (waiting.over) {
                each.remove();
            } else if (waiting.deadline - now <= 0) {
                each.remove();
                waiting.over = true;
                waiting.expire();
            }
        }
        watch();
    }
}
