package io.whorl.testkit.simulation.world;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * The simulator's event queue and virtual clock. Events are ordered by time, then by a random number, then by the order
 * in which they were scheduled. Events run only in {@link #step}, on the calling thread.
 *
 * <p>Every event records its cause: the client request on whose behalf it was scheduled. A write to a simulated disk
 * can therefore be attributed to its request, across any number of nodes and messages. The checkers thus know which
 * request created which dot without relying on the nodes.
 */
public final class Kernel {
    public static final long MICRO = 1_000L;
    public static final long MILLI = 1_000_000L;
    public static final long SECOND = 1_000_000_000L;
    /** The cause of an event that no client request triggered. */
    public static final long NO_CAUSE = 0;

    private final PriorityQueue<ScheduledEvent> queue = new PriorityQueue<>(1_024);
    private final TraceHash trace = new TraceHash();
    private final ProbeCounters probes = new ProbeCounters();
    private final SplitMixRandom tieBreaker;
    private volatile Runnable threadCheck = () -> {};
    private long now;
    private long sequence;
    private long cause = NO_CAUSE;

    public Kernel(SplitMixRandom random) {
        this.tieBreaker = random.fork("ties");
    }

    /** Sets a check that runs before the clock is read or an event is scheduled. It throws to reject the calling thread. */
    public void setThreadCheck(Runnable check) {
        threadCheck = check;
    }

    /** Returns the nanoseconds since the simulation began. */
    public long now() {
        threadCheck.run();
        return now;
    }

    public TraceHash trace() {
        return trace;
    }

    /** Returns the counters of rare events. */
    public ProbeCounters probes() {
        return probes;
    }

    /** Returns the number of the client request that caused the current event. */
    public long cause() {
        return cause;
    }

    /** Runs a task immediately, with the given request as its cause. */
    public void causedBy(long request, Runnable task) {
        long previousCause = cause;
        cause = request;
        try {
            task.run();
        } finally {
            cause = previousCause;
        }
    }

    /** Schedules a task after a delay. The task inherits the current cause. */
    public void after(long delayNanos, Runnable task) {
        at(now + Math.max(0, delayNanos), task);
    }

    /** Schedules a task for the given time, or for the current time if the given one has passed. */
    public void at(long time, Runnable task) {
        threadCheck.run();
        queue.add(new ScheduledEvent(Math.max(now, time), tieBreaker.next(), ++sequence, cause, task));
    }

    /** Runs the next event. Returns false if the queue is empty. */
    boolean step() {
        ScheduledEvent next = queue.poll();
        if (next == null) {
            return false;
        }
        now = next.time;
        trace.add(now);
        trace.add(next.sequence);
        causedBy(next.cause, next.task);
        return true;
    }

    /** Runs all events up to the given time, and advances the clock to that time. */
    public void runUntil(long time) {
        while (!queue.isEmpty() && queue.peek().time <= time) {
            step();
        }
        now = Math.max(now, time);
    }

    /** Runs events until the condition holds. Returns false if it does not hold by the deadline. */
    public boolean runUntil(BooleanSupplier condition, long deadline) {
        while (!condition.getAsBoolean()) {
            if (queue.isEmpty() || queue.peek().time > deadline) {
                now = Math.max(now, deadline);
                return condition.getAsBoolean();
            }
            step();
        }
        return true;
    }

    private record ScheduledEvent(long time, long tieBreak, long sequence, long cause, Runnable task)
            implements Comparable<ScheduledEvent> {
        @Override
        public int compareTo(ScheduledEvent other) {
            int byTime = Long.compare(time, other.time);
            if (byTime != 0) {
                return byTime;
            }
            int byTie = Long.compare(tieBreak, other.tieBreak);
            return byTie != 0 ? byTie : Long.compare(sequence, other.sequence);
        }
    }
}
