package io.whorl.internal.client;

import io.whorl.core.spi.Lane;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** A lane whose time passes only when the test advances it. */
final class ManualLane implements Lane {
    private record DueTask(long due, Runnable task) {}

    private final PriorityQueue<DueTask> timers = new PriorityQueue<>(Comparator.comparingLong(DueTask::due));
    private long now;

    void advance(Duration time) {
        long until = now + time.toNanos();
        while (!timers.isEmpty() && timers.peek().due() <= until) {
            DueTask next = timers.poll();
            now = next.due();
            next.task().run();
        }
        now = until;
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        DueTask timer = new DueTask(now + delayNanos, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public boolean offer(Runnable task) {
        execute(task);
        return true;
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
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
        return Duration.ofNanos(now).toMillis();
    }
}
