package io.whorl.core.node;

import io.whorl.core.coordinate.DeadlineClock;
import io.whorl.core.spi.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Estimates the deadlines of writes from older releases, which send only the time that remains. If this process has not run
 * for a while, such a write may have waited in a socket all that time. Until the sockets are drained, its timeout therefore
 * counts from the start of the pause. Thread-safe. Instants are those of the {@link DeadlineClock}.
 */
final class PauseDetector {

    private static final long TICK_NANOS = 100_000_000L;
    private static final long MIN_PAUSE_NANOS = 3 * TICK_NANOS;
    /** The sockets count as drained once the process has run for as long as it was paused, or for this long. */
    private static final long MAX_DRAIN_NANOS = 2_000_000_000L;

    private final DeadlineClock clock;
    private final Lane lane;
    /** Null until the detector is started. */
    private final AtomicReference<RecentPauses> recent = new AtomicReference<>();

    private record UndrainedPause(long startedAt, long drainedAt) {}

    /**
     * @param ranAt when the process was last seen running
     * @param pauses oldest first
     */
    private record RecentPauses(long ranAt, List<UndrainedPause> pauses) {

        RecentPauses advanceTo(long now) {
            long pausedNanos = now - ranAt >= MIN_PAUSE_NANOS ? now - ranAt : 0;
            List<UndrainedPause> undrained = new ArrayList<>();
            for (UndrainedPause pause : pauses) {
                if (pause.drainedAt + pausedNanos - now > 0) {
                    undrained.add(new UndrainedPause(pause.startedAt, pause.drainedAt + pausedNanos));
                }
            }
            if (pausedNanos > 0) {
                undrained.add(new UndrainedPause(ranAt, now + Math.min(pausedNanos, MAX_DRAIN_NANOS)));
            }
            return new RecentPauses(now, undrained);
        }
    }

    PauseDetector(DeadlineClock clock, Lane lane) {
        this.clock = clock;
        this.lane = lane;
    }

    /** Starts to watch for pauses, because an older release is connecting. Repeated calls have no effect. */
    void start() {
        if (recent.compareAndSet(null, new RecentPauses(clock.now(), List.of()))) {
            lane.schedule(TICK_NANOS, this::tick);
        }
    }

    private void tick() {
        onRunning(clock.now());
        lane.schedule(TICK_NANOS, this::tick);
    }

    /** Returns the instant by which a write that has just been read from a socket must begin. */
    long beginBy(long timeoutNanos) {
        long now = clock.now();
        List<UndrainedPause> pauses = onRunning(now);
        return DeadlineClock.plus(pauses.isEmpty() ? now : pauses.get(0).startedAt, timeoutNanos);
    }

    private List<UndrainedPause> onRunning(long now) {
        RecentPauses known = recent.get();
        while (known != null && now - known.ranAt >= TICK_NANOS / 2) {
            recent.compareAndSet(known, known.advanceTo(now));
            known = recent.get();
        }
        return known == null ? List.of() : known.pauses;
    }
}
