package io.whorl.backup.mirror;

import io.whorl.BucketOperations;
import io.whorl.api.Codec;
import io.whorl.api.Held;
import io.whorl.api.Lock;
import io.whorl.api.Registers;
import io.whorl.internal.platform.Platform;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The checkpoint and the lock of one mirrored bucket. Both are registers in the spare, under the bucket's name. */
public final class CheckpointStore {
    static final String CHECKPOINTS = "whorl-mirror";
    static final String LOCKS = "whorl-mirror-locks";

    /** A mirror that was killed is replaced after this time. */
    private static final Duration LEASE = Duration.ofSeconds(10);

    private final BucketOperations spare;
    private final String bucket;

    public CheckpointStore(BucketOperations spare, String bucket) {
        this.spare = spare;
        this.bucket = bucket;
    }

    /** Returns true for the buckets in which mirrors keep their checkpoints, locks and ledgers. */
    public static boolean isOwnBucket(String name) {
        return name.equals(CHECKPOINTS) || name.equals(LOCKS) || isLedger(name);
    }

    /** Returns true for the bucket that describes the keys of its own cluster, so that a copy of it is useless. */
    public static boolean isLedger(String name) {
        return name.equals(WriteLedger.BUCKET);
    }

    /** Acquires the bucket's lock, unless another mirror holds it. */
    public Optional<Lock> tryLock() {
        return spare.locks(LOCKS).tryAcquire(bucket, LEASE);
    }

    /** Returns true if a mirror writes the bucket. Creates nothing. */
    boolean isLocked() {
        return spare.buckets().containsKey(LOCKS) && spare.locks(LOCKS).isLocked(bucket);
    }

    /** Returns the checkpoint. Creates nothing. */
    Optional<MirrorCheckpoint> read() {
        return spare.buckets().containsKey(CHECKPOINTS)
                ? registers().get(bucket).map(Held::value)
                : Optional.empty();
    }

    /**
     * Makes a new session the owner. The position is kept if that is asked for, and it belongs to these two buckets.
     *
     * @param minTurn the checkpoint's turn is raised to this, and never lowered
     */
    MirrorCheckpoint claim(String sourceId, String spareId, long minTurn, boolean keepsPosition) {
        String owner = Platform.of(spare).randomUuid().toString();
        return registers()
                .update(
                        bucket,
                        stored -> stored.filter(checkpoint -> keepsPosition && checkpoint.connects(sourceId, spareId))
                                .map(kept -> kept.token().isEmpty() ? kept.withoutPosition() : kept)
                                .orElseGet(() -> MirrorCheckpoint.fromBeginning(sourceId, spareId, minTurn))
                                .ownedBy(
                                        owner,
                                        Math.max(
                                                minTurn,
                                                stored.map(MirrorCheckpoint::turn)
                                                        .orElse(minTurn))))
                .value();
    }

    /** Saves a checkpoint, and returns false instead if its session is not the owner any more. */
    boolean save(MirrorCheckpoint next) {
        return registers()
                .update(
                        bucket,
                        stored -> stored.filter(other -> !other.owner().equals(next.owner()))
                                .orElse(next))
                .value()
                .equals(next);
    }

    /** Discards the position, so that the current owner stops, and the next session copies and compares everything. */
    void reset(MirrorCheckpoint own) {
        registers().update(bucket, stored -> {
            MirrorCheckpoint current = stored.orElse(own);
            return current.withoutPosition().ownedBy("", current.turn());
        });
    }

    /** Frees the ledger of a bucket that the spare has dropped. Does nothing while a mirror holds the lock. */
    public void clearLedger() {
        if (spare.buckets().containsKey(WriteLedger.BUCKET)) {
            tryLock().ifPresent(lock -> {
                try (lock) {
                    if (!spare.buckets().containsKey(bucket)) {
                        new WriteLedger(spare, bucket).clear(Supplier::get);
                    }
                }
            });
        }
    }

    private Registers<String, MirrorCheckpoint> registers() {
        return spare.registers(CHECKPOINTS, Codec.utf8(), MirrorCheckpoint.CODEC);
    }
}
