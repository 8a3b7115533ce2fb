package io.whorl.core.replica;

import io.whorl.core.ring.IndexDefinition;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.ReplicaStore;
import io.whorl.core.store.health.HealthTracker;
import io.whorl.core.store.index.ExpiryIndex.DueKey;
import io.whorl.core.store.index.SizeLedger;
import io.whorl.core.store.layout.ReplicaHealth;
import io.whorl.core.store.seen.LogRetention;
import io.whorl.core.store.seen.PruneResult;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.RetiredIncarnations;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * The background steps of a replica: recovering and salvaging its data, removing expired values, building indexes,
 * pruning its dot log, and retiring actors. Obtained from {@link Replica#maintenance()}, and used on the replica's lane only.
 */
public final class ReplicaMaintenance {
    private final ReplicaStore store;
    private final HealthTracker healthTracker;
    private final StepRunner steps;
    private final DotGenerator dots;
    private final StreamMerger streams;
    private final LogRetention retention;
    private final ExpirySweeper sweeper;

    ReplicaMaintenance(
            ReplicaStore store,
            StepRunner steps,
            DotGenerator dots,
            StreamMerger streams,
            LogRetention retention,
            ExpirySweeper sweeper) {
        this.store = store;
        this.healthTracker = store.healthTracker();
        this.steps = steps;
        this.dots = dots;
        this.streams = streams;
        this.retention = retention;
        this.sweeper = sweeper;
    }

    /** See {@link ReplicaStore#onNextChange}. */
    public void onNextChange(Runnable task) {
        store.onNextChange(task);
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

    // ---- expiry

    /**
     * Removes values that expired more than a minute ago, from at most {@code maxEntries} keys.
     *
     * @param now the time in wall milliseconds
     * @param complete whether this replica has seen everything that its peers are known to have seen
     * @return true if more keys may be due
     */
    public boolean sweep(long now, int maxEntries, boolean complete) {
        return healthTracker.health() == ReplicaHealth.HEALTHY
                && steps.call(() -> sweeper.sweep(now, maxEntries, complete));
    }

    /**
     * Removes the records whose values have all expired by the given time, without waiting for the minute in which they
     * are due. Checks at most {@code maxEntries} keys.
     *
     * @param from the result of the previous step, or null to begin
     * @param complete as for {@link #sweep}
     * @return where to continue, or empty if all keys were checked
     */
    public Optional<DueKey> sweepEarly(long expiredBy, DueKey from, int maxEntries, boolean complete) {
        return healthTracker.health() == ReplicaHealth.HEALTHY
                ? steps.call(() -> sweeper.sweepEarly(expiredBy, from, maxEntries, complete))
                : Optional.empty();
    }

    /** Returns true if a {@link #sweep} of this many keys would find a record that has expired as a whole. */
    public boolean hasExpiredRecords(long now, int maxKeys) {
        return steps.call(() -> sweeper.isAnyWholeDue(now, maxKeys));
    }

    /** Like {@link #hasExpiredRecords}, but also finds the records whose removal a sweep has postponed. */
    public boolean hasOverdueRecords(long now, int maxKeys) {
        return steps.call(() -> sweeper.isAnyWholeOverdue(now, maxKeys));
    }

    /**
     * Returns the earliest expiry of the values stored or recovered since the last sweep, in wall milliseconds, or
     * {@code Long.MAX_VALUE} if none expires.
     */
    public long unsweptExpiry() {
        return store.unsweptExpiry();
    }

    // ---- the size of a replica of a bounded bucket

    /** Returns the replica's size and oldest keys, or null if no ledger is open. */
    public SizeLedger ledger() {
        return store.ledger();
    }

    /** See {@link ReplicaStore#openLedger}. */
    public void openLedger(SizeLedger.SizeAccount account, boolean empty) {
        store.openLedger(account, empty);
    }

    /** See {@link ReplicaStore#closeLedger}. */
    public void closeLedger() {
        store.closeLedger();
    }

    /** Reads about {@code pageBytes} bytes of records into the ledger. */
    public void survey(int pageBytes) {
        steps.run(() -> store.ledger().survey(pageBytes));
    }

    // ---- indexes on fields

    /** Adopts the bucket's current indexes. An unreadable replica loads them after its salvage. */
    public void defineIndexes(List<IndexDefinition> definitions) {
        if (store.fieldIndexes().define(definitions) && healthTracker.isReadable()) {
            steps.run(store.fieldIndexes()::load);
        }
    }

    /** Registers the task that runs whenever an index finds no term in a value. */
    public void onValueWithoutTerm(Runnable task) {
        store.fieldIndexes().onValueWithoutTerm(task);
    }

    /** Passes on the indexes that have left out content of their fields since the replica was opened. */
    public void forEachIndexWithSkippedContent(Consumer<IndexDefinition> action) {
        store.fieldIndexes().forEachWithSkippedContent(action);
    }

    /** Returns the number of indexes whose build is not finished. */
    public int unbuiltIndexes() {
        return store.fieldIndexes().unbuilt();
    }

    /**
     * Adds the next records, up to about {@code maxBytes} bytes, to an unbuilt index. Returns false if there is no space.
     *
     * @param onMissed receives the number of the index for each value that has no term
     */
    public boolean buildIndex(int maxRecords, int maxBytes, LongConsumer onMissed) {
        if (!store.fieldIndexes().hasSpaceToBuild()) {
            return false;
        }
        steps.run(() -> store.fieldIndexes().build(maxRecords, maxBytes, onMissed));
        store.changed();
        return true;
    }

    /** Returns the heap size of the filters with which the indexes rule out terms. */
    public long termFilterBytes() {
        return store.fieldIndexes().filterBytes();
    }

    /** Returns true if {@link #fillTermFilter} has work to do. */
    public boolean needsTermFilter(long availableBytes) {
        return store.fieldIndexes().needsFilter(availableBytes);
    }

    /** Adds the next entries of an index to its filter. The filters may grow by {@code availableBytes}. */
    public void fillTermFilter(int maxEntries, int maxBytes, long availableBytes) {
        steps.run(() -> store.fieldIndexes().fillFilter(maxEntries, maxBytes, availableBytes));
    }

    /** Erases the entries of the indexes that were dropped. */
    public void removeDroppedIndexes() {
        if (store.fieldIndexes().mayHaveDropped()) {
            steps.run(store.fieldIndexes()::removeDropped);
        }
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

    /** Returns true if {@link #restrip} has work to do. */
    public boolean canRestrip() {
        return store.canRestrip();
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
