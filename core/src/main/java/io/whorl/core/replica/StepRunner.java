package io.whorl.core.replica;

import io.whorl.core.spi.QuarantinedException;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.store.ReplicaStore;
import io.whorl.core.store.commit.GroupCommit;
import io.whorl.core.store.health.HealthTracker;
import io.whorl.core.version.MalformedBytesException;
import java.util.function.Supplier;

/**
 * Runs the steps of one replica, and keeps its memory consistent with its disk when a step fails.
 *
 * <ul>
 *   <li>A step that finds corrupt bytes quarantines the replica.
 *   <li>A step that finds the disk full is rolled back in memory.
 *   <li>A <em>staged</em> step changes memory at once, and reaches the disk with the lane's next {@code GroupCommit}.
 *       Any other step flushes that commit first, so that it sees nothing that is not stored.
 * </ul>
 */
public final class StepRunner implements GroupCommit.StagedState {
    private final ReplicaStore store;
    private final HealthTracker healthTracker;
    private final DotGenerator dots;

    /** Null until the replica has joined a group; every step is stored by itself until then. */
    private GroupCommit commits;

    /** How many dots the replica had generated before its first staged step. */
    private long committedDots;

    StepRunner(ReplicaStore store, DotGenerator dots) {
        this.store = store;
        this.healthTracker = store.healthTracker();
        this.dots = dots;
    }

    void commitWith(GroupCommit group) {
        commits = group;
    }

    /** Stores the changes of staged steps. */
    void flush() {
        if (commits != null) {
            commits.flush();
        }
    }

    /** Runs a step that has no result, as {@link #call} does. */
    public void run(Runnable step) {
        call(() -> {
            step.run();
            return null;
        });
    }

    /** Runs a step whose changes are stored at once. */
    public <T> T call(Supplier<T> step) {
        flush();
        try {
            return callOrQuarantine(step);
        } catch (StorageException e) {
            if (StorageFailure.isDiskFull(e)) {
                rollBack();
            }
            throw e;
        }
    }

    /** As {@link #call}, for a request, which a quarantined replica rejects. */
    public <T> T callForRequest(Supplier<T> step) {
        requireServing();
        return call(step);
    }

    /** Stages a step if the group commit is taking it, and otherwise stores its changes at once. */
    <T> T stage(Supplier<T> step) {
        if (commits == null || !commits.isStaging()) {
            return call(step);
        }
        if (!store.hasStagedChanges()) {
            commits.register(this);
            committedDots = dots.count();
            store.begin();
        }
        return callOrQuarantine(step);
    }

    /** As {@link #stage}, for a request, which a quarantined replica rejects. */
    public <T> T stageRequest(Supplier<T> step) {
        requireServing();
        return stage(step);
    }

    /** Runs a request's step that only reads, and that may see the staged changes. */
    public <T> T peek(Supplier<T> step) {
        requireServing();
        return callOrQuarantine(step);
    }

    @Override
    public void committing() {
        store.suspendLockFreeReads();
    }

    @Override
    public void committed() {
        store.committed();
        store.resumeLockFreeReads();
    }

    @Override
    public void undo() {
        if (store.hasStagedChanges()) {
            dots.rollBackTo(committedDots);
            rollBack();
        }
        store.resumeLockFreeReads();
    }

    private void requireServing() {
        if (healthTracker.health().isQuarantined()) {
            throw new QuarantinedException(healthTracker.reason(), null);
        }
    }

    /** A rollback reads from the disk, so it can quarantine the replica like any other step. */
    private void rollBack() {
        callOrQuarantine(() -> {
            store.undo();
            return null;
        });
    }

    private <T> T callOrQuarantine(Supplier<T> step) {
        if (!healthTracker.isReadable()) {
            throw new QuarantinedException(healthTracker.reason(), null);
        }
        try {
            return step.get();
        } catch (MalformedBytesException e) {
            throw store.quarantine(e);
        } catch (StorageException e) {
            throw store.quarantine(StorageFailure.requireCorruption(e));
        }
    }
}
