package io.whorl.core.replica;

import io.whorl.core.message.TransferMessage.ChangeHistory;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.ReplicaStore;
import io.whorl.core.store.health.HealthTracker;
import io.whorl.core.store.seen.LogRetention;
import io.whorl.core.store.seen.PruneResult;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.RetiredIncarnations;
import java.util.Collection;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The background steps of a replica: recovering and salvaging its data, pruning its dot log, and retiring actors.
 * Obtained from {@link Replica#maintenance()}, and used on the replica's lane only.
 */
public final class ReplicaMaintenance {
    private final ReplicaStore store;
    private final HealthTracker healthTracker;
    private final StepRunner steps;
    private final DotGenerator dots;
    private final StreamMerger streams;
    private final LogRetention retention;

    ReplicaMaintenance(
            ReplicaStore store, StepRunner steps, DotGenerator dots, StreamMerger streams, LogRetention retention) {
        this.store = store;
        this.healthTracker = store.healthTracker();
        this.steps = steps;
        this.dots = dots;
        this.streams = streams;
        this.retention = retention;
    }

    // ---- recovery

    /** Loads the replica from storage. An unreadable replica is still opened, and its health reports the quarantine. */
    void open() {
        StorageFailure.runUnlessQuarantined(() -> {
            steps.run(healthTracker::recover);
            if (healthTracker.isReadable()) {
                recover();
            }
            store.resumeLockFreeReads();
        });
    }

    private void recover() {
        steps.run(() -> {
            store.recover(!healthTracker.health().isQuarantined());
            streams.recover();
        });
    }

    /**
     * Salvages up to {@code maxEntries} more entries. A new generation starts when the salvage is complete.
     *
     * @return true if there is more to do
     * @throws StorageException of kind FULL if there is not enough disk space
     */
    public boolean salvage(int maxEntries) {
        steps.flush();
        if (healthTracker.isReadable()) {
            return false;
        }
        store.changed();
        if (healthTracker.salvage(maxEntries)) {
            return true;
        }
        dots.nextGeneration();
        boolean readable = StorageFailure.runUnlessQuarantined(this::recover);
        healthTracker.onSalvaged(readable);
        return !readable;
    }

    /** Quarantines the replica, because the storage engine has found damaged entries of it. */
    public void onEntriesLost() {
        if (!healthTracker.isQuarantineUnstored()) {
            steps.flush();
            store.quarantine(StorageException.repairable("a table file has damaged blocks", null));
        }
    }

    /** See {@link HealthTracker#isRefilled}. */
    public boolean isRefilled() {
        return healthTracker.isRefilled(store.seen());
    }

    /** See {@link HealthTracker#lacksFormerDots}. */
    public boolean lacksFormerDots() {
        return healthTracker.lacksFormerDots(store.seen());
    }

    void markBehind(String reason) {
        steps.run(() -> {
            healthTracker.markBehind(reason);
            store.suspendLockFreeReads();
            store.resumeLockFreeReads();
        });
    }

    /** Marks the replica as healthy, because it is rebuilt, has caught up, or its loss was accepted. */
    public void markHealthy() {
        steps.run(() -> {
            store.markHealthy(new WriteBatch());
            healthTracker.onHealthy();
            store.resumeLockFreeReads();
        });
    }

    /** Returns the number of unreadable entries that were removed in this incarnation. */
    public long removedUnreadableCount() {
        return healthTracker.removedCount();
    }

    /**
     * Reads about {@code maxBytes} bytes of the dot log to verify that its entries are intact.
     *
     * @param after the last entry verified so far, or null to start with the first
     * @return the last entry verified, or null at the end of the log
     * @throws io.whorl.core.spi.QuarantinedException if an entry cannot be read
     */
    public byte[] scrubLog(byte[] after, int maxBytes) {
        return steps.call(() -> store.log().scrub(after, maxBytes));
    }

    // ---- the dot log and stripped contexts

    /** Returns true if the dot log has entries, including staged ones. */
    public boolean isLogging() {
        return !store.log().dots().isEmpty();
    }

    /** Returns the number of entries in the dot log, including staged ones. */
    public long logSize() {
        return store.log().dots().size();
    }

    /**
     * Cuts the dot log to its newest entries, whether or not the peers and followers have the others. Only for a replica
     * in memory, whose dots need no sync.
     *
     * @return the removed dots
     */
    public DotSet cutLog(long limit) {
        return steps.call(() -> {
            DotSet oldest = store.log().oldestBeyond(limit);
            return store.prune(new PruneResult(oldest, 0)).dots();
        });
    }

    /** Returns the logged dots that another replica may lack, including staged ones. */
    public DotSet owed() {
        return retention.owed(store.log().dots());
    }

    /**
     * Sets for how long dots stay in the log for followers. Called in every round, before the log is pruned.
     *
     * @param periodNanos 0 to keep no dots
     */
    public void retainLog(long periodNanos, long now) {
        retention.update(store.log().dots(), store.seen().retiredThrough(), periodNanos, now);
        store.retirement().forgetUpTo(retention.expiredRetirement());
    }

    /** Makes the ages of the kept dots outlast a restart. Called after {@link #retainLog}. */
    public void persistLogAges(long now, long clusterMillis) {
        if (healthTracker.isReadable() && !store.seen().isEmpty()) {
            retention.persist(now, clusterMillis);
        }
    }

    /**
     * Returns what a new replica needs to serve this replica's followers.
     *
     * @param withLog whether the log is kept for followers
     */
    public ChangeHistory changeHistory(boolean withLog, long now) {
        return steps.call(() -> new ChangeHistory(
                store.retirement().history().encode(),
                withLog ? store.log().dots() : DotSet.empty(),
                retention.ages(now)));
    }

    /** Takes over the retirements of a peer's {@link #changeHistory}. */
    public void adoptRetirements(byte[] retirements) {
        steps.run(() -> store.retirement().adoptHistory(retirements));
    }

    /** Takes over the ages of a peer's {@link #changeHistory}. */
    public void adoptLogAges(byte[] ages, long receivedAt) {
        retention.adopt(ages, receivedAt);
    }

    /** Returns true if dots stay in the log for followers, as of the last round. */
    public boolean keepsLog() {
        return retention.keeps();
    }

    /**
     * Removes from the dot log the dots that are known to be durable on all replicas, unless they are kept for
     * followers. If the log still exceeds its limit, also removes the first of the remaining dots; a peer that lacks those
     * needs a stream.
     *
     * @param peers for each peer, the dots that are known to be durable there
     * @return the removed dots
     */
    public PruneResult prune(Collection<DotSet> peers, long limit) {
        PruneResult unneeded = store.log().prunable(store.durable(), peers, limit);
        PruneResult pruned = retention.restrict(unneeded, store.log().dots(), limit);
        return pruned.dots().isEmpty() ? pruned : steps.stage(() -> store.prune(pruned));
    }

    /** Strips up to {@code maxEntries} records that have their own context again. Returns true if more are due. */
    public boolean restrip(int maxEntries) {
        return steps.call(() -> store.restrip(maxEntries));
    }

    // ---- actor retirement

    /**
     * Updates the table of retired actors. If this replica has reported for the newest retirement, its seen-set
     * replaces those actors' dots with the retirement's number.
     *
     * @throws io.whorl.core.spi.QuarantinedException if stored data cannot be read
     */
    public void updateRetiredActors(RetiredIncarnations retired) {
        if (healthTracker.isReadable()) {
            steps.run(() -> store.retirement().updateRetiredActors(retired));
        } else {
            store.records().updateRetiredActors(retired);
        }
    }

    /**
     * Returns a fingerprint of what this replica has seen of the given incarnations. Replicas that have seen the same
     * dots return the same value, and a replica that has seen nothing returns zero.
     *
     * @param freeze the freeze that this report is for, or 0 for none. The report is stored, and counts once it is
     *     durable
     * @param incarnations selects the incarnations
     * @return empty if the replica is quarantined, or if a stream has delivered values whose dots are not in the
     *     seen-set yet
     */
    public Optional<Long> retirementReport(long freeze, LongPredicate incarnations) {
        if (healthTracker.health().isQuarantined() || streams.hasUnfinishedStream()) {
            return Optional.empty();
        }
        return Optional.of(steps.call(() -> store.retirement().report(freeze, incarnations)));
    }
}
