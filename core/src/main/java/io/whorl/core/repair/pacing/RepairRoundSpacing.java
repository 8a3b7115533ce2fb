package io.whorl.core.repair.pacing;

import java.util.function.LongSupplier;

/**
 * Decides in which intervals a lane runs a round of anti-entropy. A round visits every active replica, and sends a summary
 * for each one that has changed, whether by one write or by a thousand. If writes are spread over thousands of replicas,
 * a round in every interval costs more than the writes themselves. A busy lane with many replicas therefore spaces its
 * rounds.
 *
 * <p>A light, steady load spaces the rounds too, but only while nothing goes wrong. The rounds then find nothing to repair,
 * and merely confirm what the acknowledgements have already shown.
 *
 * <p>The repairs that matter most do not wait for a round: a coordinator sends an urgent summary to a node that has not
 * acknowledged a write, and nodes exchange summaries when they connect or their slots change.
 */
public final class RepairRoundSpacing {
    /** A busy lane waits one interval for each this many active replicas. */
    static final int REPLICAS_PER_INTERVAL = 512;

    /** The maximum number of intervals between two rounds. */
    static final int MAX_INTERVALS = 10;

    /** A lane is busy if it has served this many requests per interval, on average since the last round. */
    static final long BUSY_REQUESTS = 200;

    /** The number of intervals between two rounds under a light, steady load. */
    static final int STEADY_INTERVALS = 5;

    /** A load is steady after this many intervals that all had requests, and no disturbance. */
    static final int DISTURBED_INTERVALS = 10;

    private final LongSupplier served;
    private long atLastInterval;
    private int disturbedIntervals = DISTURBED_INTERVALS;
    private long atLastRound;
    private int intervals;

    /** @param served supplies the number of steps that the lane has executed */
    public RepairRoundSpacing(LongSupplier served) {
        this.served = served;
    }

    /** Records an event after which the replicas may differ, or work that has to continue in the next round. */
    public void onDisturbance() {
        disturbedIntervals = DISTURBED_INTERVALS;
    }

    /** Called once per interval. Returns true if the load is light and steady, and all work can wait for a later interval. */
    public boolean trySkipInterval() {
        long servedNow = served.getAsLong();
        if (servedNow == atLastInterval) {
            onDisturbance();
        }
        boolean skips = disturbedIntervals == 0
                && servedNow - atLastRound < PruningSchedule.BUSY_REQUESTS
                && intervals + 1 < STEADY_INTERVALS;
        atLastInterval = servedNow;
        disturbedIntervals = Math.max(0, disturbedIntervals - 1);
        intervals += skips ? 1 : 0;
        return skips;
    }

    /** Called in each interval that is not skipped. Returns true if the lane has to run a round, and then call {@link #onRoundFinished}. */
    public boolean isDue(int activeReplicas) {
        intervals++;
        boolean busy = served.getAsLong() - atLastRound >= BUSY_REQUESTS * intervals;
        return !busy || intervals >= Math.min(MAX_INTERVALS, activeReplicas / REPLICAS_PER_INTERVAL);
    }

    /** Resets the counts. A round executes steps too, which must not count as load. */
    public void onRoundFinished() {
        intervals = 0;
        atLastRound = served.getAsLong();
        atLastInterval = atLastRound;
    }
}
