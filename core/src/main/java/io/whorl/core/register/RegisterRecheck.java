package io.whorl.core.register;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.store.StoredRegisters;
import java.util.function.BooleanSupplier;

/**
 * Finds out when the storage engine has repaired the registers of a replica, by reading all of them in small steps. The
 * engine restores such entries exactly or not at all, so the replica has forgotten no promise.
 */
final class RegisterRecheck {
    private static final long RETRY_NANOS = 2_000_000_000L;
    private static final long PAUSE_NANOS = 1_000_000L;
    private static final int REGISTERS_PER_STEP = 100;

    private final RegisterContext context;
    private final StoredRegisters stored;
    private final BooleanSupplier isClosed;
    private final Runnable onReadable;
    private byte[] lastKey = new byte[0];
    private int readInStep;

    RegisterRecheck(RegisterContext context, ReplicaId id, BooleanSupplier isClosed, Runnable onReadable) {
        this.context = context;
        this.stored = new StoredRegisters(context.storage(), id);
        this.isClosed = isClosed;
        this.onReadable = onReadable;
    }

    /** Schedules an attempt, unless the engine cannot repair the cause of the failure. */
    void after(StorageFailure failure) {
        if (failure.cause().getCause() instanceof StorageException damage && damage.isRepairable()) {
            context.schedule(RETRY_NANOS, this::step);
        }
    }

    private void step() {
        if (isClosed.getAsBoolean() || !StorageFailure.run(this::read, this::after)) {
            return;
        }
        if (readInStep < REGISTERS_PER_STEP) {
            onReadable.run();
        } else {
            context.schedule(PAUSE_NANOS, this::step);
        }
    }

    private void read() {
        readInStep = 0;
        stored.promise();
        stored.forEachAfter(lastKey, (key, record) -> {
            lastKey = key;
            return ++readInStep < REGISTERS_PER_STEP;
        });
    }
}
