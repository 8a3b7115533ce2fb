package io.whorl.core.replica;

import io.whorl.core.store.seen.PruneResult;
import io.whorl.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which dots stay in a replica's dot log for followers, although every replica has them. Such dots are
 * <em>kept</em>. All other logged dots are <em>owed</em>, because a replica may lack them. Only owed dots delay the
 * removal of expired values, keep anti-entropy running, or count against other owed dots at the log's limit.
 *
 * <p>Dots carry no time, so this class takes a few snapshots of the log per retention period. A dot may go once a
 * snapshot that contains it is as old as the period. The snapshots are in memory only: after a restart, the period
 * begins again.
 */
final class LogRetention {
    private static final int SNAPSHOTS_PER_PERIOD = 16;

    private record LogSnapshot(long takenAt, DotSet dots) {}

    /** Oldest first. Each has the dots that are newer than the previous one. */
    private List<LogSnapshot> snapshots = List.of();

    /** The logged dots that some snapshot contains, including the snapshots that have been dropped. */
    private DotSet dated = DotSet.empty();

    private boolean keeps;
    private DotSet kept = DotSet.empty();

    /**
     * Sets the retention period, and dates the logged dots. Called before every pruning.
     *
     * @param periodNanos 0 to keep nothing
     */
    void update(DotSet logged, long periodNanos, long now) {
        keeps = periodNanos > 0;
        if (!keeps) {
            snapshots = List.of();
            dated = DotSet.empty();
            return;
        }
        List<LogSnapshot> young = new ArrayList<>(snapshots);
        young.removeIf(snapshot -> now - snapshot.takenAt >= periodNanos);
        boolean isDue =
                young.isEmpty() || now - young.get(young.size() - 1).takenAt >= periodNanos / SNAPSHOTS_PER_PERIOD;
        if (isDue && !dated.containsAll(logged)) {
            young.add(new LogSnapshot(now, logged.minus(dated)));
            dated = logged;
        }
        snapshots = young;
    }

    /**
     * Returns the part of a pruning that remains once the dots for followers are kept. Under the log's limit, the
     * oldest kept dots go first, and all of them go before any owed dot does.
     *
     * @param unneeded what the log would drop without followers
     */
    PruneResult restrict(PruneResult unneeded, DotSet logged, long limit) {
        kept = DotSet.empty();
        if (!keeps || unneeded.overflow() > 0) {
            return unneeded;
        }
        long capacity = limit - (logged.size() - unneeded.dots().size());
        boolean fits = keepIfItFits(unneeded.dots().minus(dated), capacity);
        for (int i = snapshots.size() - 1; fits && i >= 0; i--) {
            fits = keepIfItFits(unneeded.dots().intersect(snapshots.get(i).dots), capacity);
        }
        return new PruneResult(unneeded.dots().minus(kept), 0);
    }

    private boolean keepIfItFits(DotSet dots, long capacity) {
        boolean fits = kept.size() + dots.size() <= capacity;
        if (fits) {
            kept = kept.join(dots);
        }
        return fits;
    }

    /** Returns true if dots are currently kept for followers. */
    boolean keeps() {
        return keeps;
    }

    /** Returns the logged dots that a replica may lack. */
    DotSet owed(DotSet logged) {
        return logged.minus(kept);
    }
}
