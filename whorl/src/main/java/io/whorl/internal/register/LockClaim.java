package io.whorl.internal.register;

import io.whorl.api.Change;
import io.whorl.api.Held;
import io.whorl.api.Outcome;
import io.whorl.api.OverloadedException;
import io.whorl.api.QuorumUnavailableException;
import io.whorl.api.RequestKind;
import io.whorl.api.StorageFullException;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.register.RegisterResult;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.PreparedOp;
import io.whorl.internal.request.RequestSender;
import io.whorl.internal.request.SingleRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The writes with which one call of {@code acquire} puts its owner into the lock's register. The claim remembers whether
 * any of them may have been applied, so that a call that fails can remove the owner again. Confined to the caller's
 * thread.
 */
final class LockClaim {
    /** How long a withdrawal waits for its release, which then continues in the background. */
    private static final long RELEASE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RegisterOps<String, LockOwnership> ops;
    private final LocalLocks locks;
    private final String key;
    private final LockOwnership owner;

    /**
     * The last write that is in flight, was applied, or has an unknown outcome; null if there is none. It completes when
     * the write has ended, even if the caller has stopped waiting for it.
     */
    private CompletableFuture<Void> lastPossibleWrite;

    LockClaim(RegisterOps<String, LockOwnership> ops, LocalLocks locks, String key, LockOwnership owner) {
        this.ops = ops;
        this.locks = locks;
        this.key = key;
        this.owner = owner;
    }

    /** Writes the owner, on the condition that the register is still as it was read. */
    Change<LockOwnership> write(Optional<Held<LockOwnership>> current) {
        RegisterOperation write = ops.writeRequest(key, current, owner);
        CompletableFuture<Void> earlierWrite = lastPossibleWrite;
        RegisterResult result;
        try {
            result = Op.counted(ops.requests(), RequestKind.PUT, () -> prepare(write))
                    .await();
        } catch (QuorumUnavailableException | OverloadedException | StorageFullException e) {
            if (e.outcome() == Outcome.NOT_APPLIED) {
                lastPossibleWrite = earlierWrite;
            }
            throw e;
        }
        if (!result.applied()) {
            lastPossibleWrite = earlierWrite;
        }
        return ops.toChange(write, result);
    }

    private PreparedOp<RegisterResult> prepare(RegisterOperation write) {
        RequestSender<RegisterResult> sender = (gateway, callback) -> {
            WatchedCallback<RegisterResult> watched = new WatchedCallback<>(callback);
            lastPossibleWrite = watched.ended();
            ops.sender(write).send(gateway, watched);
        };
        return new SingleRequest<>(ops.requests(), "acquiring a lock", ops.timeoutNanos(), sender, Function.identity());
    }

    /** Returns true if a write is in flight, was applied, or has an unknown outcome. */
    boolean mayBeStored() {
        return lastPossibleWrite != null;
    }

    /** Releases whatever the writes may have acquired, and waits a limited time for that. */
    void withdraw() {
        if (mayBeStored()) {
            LockRelease release = new LockRelease(ops, locks, key, owner);
            release.startAfter(lastPossibleWrite);
            release.await(RELEASE_WAIT_NANOS);
        }
    }
}
