package io.whorl.core.node.runtime;

import io.whorl.api.NodeEvent;
import io.whorl.core.meter.Counter;
import io.whorl.core.spi.SpaceReserve;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether the disk is full. A full disk does not stop the node: reads continue, writes are rejected, and data
 * from other nodes waits until there is space again. Callable on any thread.
 */
public final class DiskSpace {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;

    private final NodeContext context;
    private final AtomicBoolean full = new AtomicBoolean();

    /** Null if the engine keeps no reserve. */
    private final SpaceReserve reserve;

    DiskSpace(NodeContext context, StorageEngine engine) {
        this.context = context;
        this.reserve = engine.reserve().orElse(null);
    }

    /** Returns true if there is space for data from other nodes. */
    public boolean hasSpaceForPeers() {
        return !isFull() || hasReserve();
    }

    /** Returns true if the engine keeps a {@link SpaceReserve}, and it is not used up. */
    public boolean hasReserve() {
        return reserve != null && reserve.hasReserve();
    }

    /** Returns true if a register's value may be stored. The engine never rejects those, so a lack of space is recorded here. */
    public boolean admitsRegisterValue() {
        if (context.ports().storage().hasSpace() || hasReserve()) {
            return true;
        }
        if (!isFull()) {
            onDiskFull(new StorageException(
                    StorageErrorType.FULL,
                    "no space is left for the value of a register; delete data or free some space"));
        }
        return false;
    }

    /** See {@link SpaceReserve#admitsHint}. Always true for a disk. */
    public boolean admitsHint(long bytes) {
        return reserve == null || reserve.admitsHint(bytes);
    }

    /** See {@link SpaceReserve#isNearlyFull}. Always false for a disk. */
    public boolean isMemoryNearlyFull() {
        return reserve != null && reserve.isNearlyFull();
    }

    /** See {@link SpaceReserve#requireSpace}. */
    public void requireSpace(long valueBytes) {
        try {
            if (reserve != null) {
                reserve.requireSpace(valueBytes);
            }
        } catch (StorageException e) {
            context.meters().add(Counter.STORAGE_FULL_REFUSALS);
            onDiskFull(e);
            throw e;
        }
    }

    public boolean isFull() {
        return full.get();
    }

    /** Records that the storage engine has rejected a batch for lack of space. */
    void onDiskFull(StorageException failure) {
        if (full.compareAndSet(false, true)) {
            context.meters().add(Counter.STORAGE_FILLED);
            LOG.warn(
                    "Node {} cannot write: {}. Reads continue; writes are rejected until there is space again",
                    context.describe(context.id()),
                    failure.getMessage());
            context.emit(new NodeEvent.StorageFull(failure.getMessage()));
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        context.guardedLane().schedule(CHECK_INTERVAL_NANOS, this::check);
    }

    private void check() {
        if (context.ports().storage().hasSpace()) {
            full.set(false);
            LOG.info("Node {} has disk space again, and accepts writes", context.describe(context.id()));
            context.emit(new NodeEvent.StorageHasSpace());
        } else {
            scheduleCheck();
        }
    }
}
