package io.whorl.core.repair.pacing;

import java.util.function.LongSupplier;

/**
 * Decides in which rounds a lane prunes its dot logs. Pruning a replica stores two checkpoints per actor, whether it
 * removes one dot or a thousand. If writes are spread over many replicas, that is more data than the writes themselves.
 * A busy lane therefore skips rounds until there is enough to prune. A dot that stays in the log longer costs only disk
 * space.
 */
public final class PruningSchedule {
    /** A lane is busy if it serves at least this many requests in a round. */
    static final long BUSY_REQUESTS = 2_000;

    /** The number of requests per replica that makes pruning worthwhile. */
    static final long MIN_REQUESTS_PER_REPLICA = 128;

    /** The maximum number of consecutive rounds that are skipped. */
    static final int MAX_SKIPPED_ROUNDS = 5;

    private final LongSupplier served;
    private long atLastRound;
    private long atLastPruning;
    private int skippedRounds;

    /** @param served supplies the number of steps that the lane has executed */
    public PruningSchedule(LongSupplier served) {
        this.served = served;
    }

    /**
     * Runs {@code prune} unless this round is skipped.
     *
     * @param replicas the number of replicas on the lane
     */
    public void runRound(int replicas, Runnable prune) {
        long servedNow = served.getAsLong();
        if (servedNow - atLastRound >= BUSY_REQUESTS
                && servedNow - atLastPruning < MIN_REQUESTS_PER_REPLICA * replicas
                && skippedRounds < MAX_SKIPPED_ROUNDS) {
            skippedRounds++;
            atLastRound = servedNow;
            return;
        }
        prune.run();
        skippedRounds = 0;
        // Pruning executes steps too, which must not count as load.
        atLastRound = served.getAsLong();
        atLastPruning = atLastRound;
    }
}
