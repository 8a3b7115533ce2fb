package io.whorl.core.node.shard;

import io.whorl.core.congestion.Backoff;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.RandomSource;
import java.util.function.BooleanSupplier;

/**
 * Schedules the anti-entropy rounds of one lane. Rounds run once per interval, and back off exponentially while they
 * find no work and the lane is idle; any activity restores the interval. Without the backoff, the
 * rounds would keep waking an idle node.
 *
 * <p>All methods are called on the lane.
 */
final class RepairScheduler {
    /** After this many idle rounds, each delay is twice as long as the previous one. */
    private static final int IDLE_ROUNDS_BEFORE_BACKOFF = 8;

    private static final int MAX_BACKOFF_FACTOR = 64;

    /** A lane that has to tell idleness from a pause wakes up at least this often, but runs no further rounds. */
    private static final long MAX_SLEEP_NANOS = 1_250_000_000L;

    private final Lane lane;
    private final RandomSource random;
    private final long interval;
    private final BooleanSupplier round;
    private final BooleanSupplier watchesForPauses;
    private final Runnable onAwake;
    private Lane.Timer timer;
    private int idleRounds;

    /**
     * @param round runs one round, and returns true if it found work or has work left
     * @param watchesForPauses returns true while the lane has to notice its own pauses
     * @param onAwake called whenever the timer has been set
     */
    RepairScheduler(
            Lane lane,
            RandomSource random,
            long interval,
            BooleanSupplier round,
            BooleanSupplier watchesForPauses,
            Runnable onAwake) {
        this.lane = lane;
        this.random = random;
        this.interval = interval;
        this.round = round;
        this.watchesForPauses = watchesForPauses;
        this.onAwake = onAwake;
    }

    /** Schedules the next round, which in turn schedules its successor. */
    void start() {
        long delay =
                Backoff.upToFactor(interval, MAX_BACKOFF_FACTOR).delayAfter(idleRounds - IDLE_ROUNDS_BEFORE_BACKOFF);
        long jitter = random.nextInt((int) Math.min(Integer.MAX_VALUE, 1 + interval / 4));
        sleep(delay + jitter);
    }

    private void sleep(long nanos) {
        long step = watchesForPauses.getAsBoolean() ? Math.min(nanos, MAX_SLEEP_NANOS) : nanos;
        timer = lane.schedule(step, step < nanos ? () -> sleep(nanos - step) : this::runRound);
        onAwake.run();
    }

    private void runRound() {
        idleRounds++;
        start();
        if (round.getAsBoolean()) {
            onActivity();
        }
    }

    /** Resets the backoff after activity on the lane that may concern other replicas. */
    void onActivity() {
        boolean backedOff = idleRounds > IDLE_ROUNDS_BEFORE_BACKOFF;
        idleRounds = 0;
        if (backedOff) {
            timer.cancel();
            start();
        }
    }
}
