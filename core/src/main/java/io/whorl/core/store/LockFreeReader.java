package io.whorl.core.store;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.RetiredIncarnations;

/**
 * Reads a replica from any thread, without going through its lane. The lane publishes a view with the seen-set that
 * fills the records. A reader checks the view, reads one record, and checks the view again. Everything else about the
 * replica remains confined to its lane.
 *
 * <p>This is a sequence lock (Lameter, Effective synchronization on Linux/NUMA systems, 2005) that uses object identity
 * as its sequence:
 * <ol>
 * <li>Every {@link ReadView} is a new object and is published once. If a reader finds the same view before and after
 *     its read, no other view was published in between.
 * <li>The lane withdraws the view before it passes a batch that changes records or the seen-set to the storage engine,
 *     and publishes the matching seen-set after the batch is applied. Staged steps are never published.
 * <li>No view is published once the lane has quarantined the replica or started to erase it.
 * <li>The reader decodes a record only after the second check, because a record that refers to a later actor retirement
 *     could not be decoded with the view.
 * </ol>
 *
 * <p>These rules ensure that a record and the seen-set that fills it belong to one instant (docs/internals/replication.md, rule 5),
 * between the start and the end of the read. The result includes every write acknowledged earlier, because a write is
 * acknowledged only after it is applied and published. A storage engine never exposes a batch to other threads before
 * the call that applies it, so a reader that sees any part of a batch then finds either no view or a different one.
 */
public final class LockFreeReader {
    /** How often a read that races with a batch is attempted before it falls back to the lane. */
    private static final int MAX_ATTEMPTS = 3;

    private final ReplicaId id;
    private final StorageEngine storage;
    private final ReplicaStore store;
    private final HealthTracker healthTracker;
    private final PlantedBugs bugs;
    private volatile ReadView view;
    private boolean closed;

    /** Runs whenever the lane publishes; null while no follower waits for this replica. */
    private Runnable watcher;

    /** The first seen-set that was published. Used only by a planted bug. */
    private DotSet firstSeen;

    LockFreeReader(
            ReplicaId id, StorageEngine storage, ReplicaStore store, HealthTracker healthTracker, PlantedBugs bugs) {
        this.id = id;
        this.storage = storage;
        this.store = store;
        this.healthTracker = healthTracker;
        this.bugs = bugs;
        this.closed = wouldBypassPlantedBug(bugs);
    }

    /** The replica's seen-set at one instant. Compared by identity. */
    private static final class ReadView {
        private final DotSet seen;
        private final RetiredIncarnations retired;
        private final boolean strict;

        ReadView(DotSet seen, RetiredIncarnations closed, boolean strict) {
            this.seen = seen;
            this.retired = closed;
            this.strict = strict;
        }

        Record filled(Record stored) {
            return stored.resolved(retired).fill(seen.bases());
        }
    }

    /** Withdraws the view, because the stored data is about to change or cannot be trusted. Called on the lane. */
    void withdraw() {
        view = null;
    }

    /** Publishes a new view, unless the replica has staged changes, is quarantined or is closed. Called on the lane. */
    void publish() {
        ReplicaHealth health = healthTracker.health();
        boolean hidden = closed || health.isQuarantined() || store.hasStagedChanges();
        view = hidden ? null : capture(health);
        if (watcher != null) {
            watcher.run();
        }
    }

    /**
     * Sets the task that runs after each batch of this replica is stored, or removes it if null. The task must not
     * access the replica. Called on the lane.
     */
    public void watch(Runnable task) {
        watcher = task;
    }

    private ReadView capture(ReplicaHealth health) {
        DotSet seen = store.seen();
        if (bugs.has(PlantedBug.DIRECT_READ_OF_ANOTHER_INSTANT)) {
            firstSeen = firstSeen == null ? seen : firstSeen;
            seen = firstSeen;
        }
        boolean strict = health == ReplicaHealth.HEALTHY;
        if (bugs.has(PlantedBug.STRICT_READ_BEFORE_CAUGHT_UP)) {
            strict = true;
        }
        return new ReadView(seen, store.records().retiredActors(), strict);
    }

    /** Withdraws the view permanently, because the replica is about to be erased. Called on the lane. */
    public void close() {
        closed = true;
        withdraw();
    }

    /** Returns true if a bug is planted in the reads of the lane, which a lock-free read would bypass. */
    private static boolean wouldBypassPlantedBug(PlantedBugs bugs) {
        if (bugs.has(PlantedBug.NO_FILL)) {
            return true;
        }
        if (bugs.has(PlantedBug.FILL_OF_ANOTHER_INSTANT)) {
            return true;
        }
        if (bugs.has(PlantedBug.TRUSTED_ABSENCE)) {
            return true;
        }
        return false;
    }

    /**
     * Returns a key's filled record. May be called on any thread.
     *
     * @param strict whether the read requires a replica that has all of its acknowledged writes
     * @return null if the read has to go through the replica's lane
     * @throws io.whorl.core.spi.StorageException if the storage engine cannot read the record
     * @throws io.whorl.core.version.MalformedBytesException if the stored bytes are malformed
     */
    public Record read(byte[] key, boolean strict) {
        byte[] storageKey = null;
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            ReadView before = view;
            if (before == null || (strict && !before.strict)) {
                return null;
            }
            storageKey = storageKey == null ? ReplicaKeys.record(id, key) : storageKey;
            Record stored = StoredValueCodec.readRecord(storage, storageKey, true);
            if (view == before) {
                return before.filled(stored);
            }
        }
        return null;
    }
}
