package io.whorl.core.repair;

import java.util.function.LongSupplier;

/**
 * In which rounds a lane prunes its dot logs. Pruning a replica stores two checkpoints for each actor, whether one dot goes or a thousand; where
 * writes are spread over many replicas that is more than the writes themselves store. So a busy lane leaves rounds out until there is enough to
 * be pruned. A dot that stays longer in the log costs room and nothing else.
 */
final class PruningPace {
    /** From so many requests in a round on a lane is busy. */
    static final long BUSY = 2_000;

    /** So many requests for each replica are enough. */
    static final long ENOUGH = 128;

    /** No more rounds are left out in a row. */
    static final int MOST_LEFT_OUT = 5;

    private final LongSupplier served;
    private long atLastRound;
    private long atLastPruning;
    private int leftOut;

    /** @param served how many steps the lane has taken so far */
    PruningPace(LongSupplier served) {
        this.served = served;
    }

    /** A round begins on a lane with so many replicas: prunes, unless it is left out. */
    void round(int replicas, Runnable prune) {
        long now = served.getAsLong();
        if (now - atLastRound >= BUSY && now - atLastPruning < ENOUGH * replicas && leftOut < MOST_LEFT_OUT) {
            leftOut++;
            atLastRound = now;
            return;
        }
        prune.run();
        leftOut = 0;
        // Pruning takes steps too.
        atLastRound = served.getAsLong();
        atLastPruning = atLastRound;
    }
}
