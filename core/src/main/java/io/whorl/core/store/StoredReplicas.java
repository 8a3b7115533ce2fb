package io.whorl.core.store;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.ring.Ring;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.ReplicaHealth;
import io.whorl.core.store.layout.ReplicaKeys;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Finds and erases whole replicas in a storage engine, whether or not they are open. */
public final class StoredReplicas {
    private StoredReplicas() {}

    /**
     * Returns true if the storage engine may have data of the bucket's replicas, including when corruption prevents the
     * check.
     */
    public static boolean isAny(StorageEngine storage, BucketDefinition bucket) {
        return StorageFailure.getUnlessCorrupt(
                () -> ReplicaKeys.isStored(storage, bucket.number()), corruption -> true);
    }

    /**
     * Returns the partitions of a bucket for which the storage engine may have data, or all partitions if corruption
     * prevents the check.
     */
    public static BitSet partitions(StorageEngine storage, BucketDefinition bucket) {
        return StorageFailure.getUnlessCorrupt(
                () -> ReplicaKeys.storedPartitions(storage, bucket.number()), corruption -> allPartitions());
    }

    private static BitSet allPartitions() {
        BitSet all = new BitSet();
        all.set(0, Ring.MAX_PARTITIONS);
        return all;
    }

    /** Returns the replicas for which the storage engine has data, or once had. */
    public static List<ReplicaId> all(StorageEngine storage) {
        return ReplicaKeys.stored(storage);
    }

    /**
     * Returns true if the replica has stored data and has not been erased since, or if corruption prevents the check.
     */
    public static boolean isStored(StorageEngine storage, ReplicaId id) {
        return StorageFailure.getUnlessCorrupt(() -> ReplicaKeys.isStored(storage, id), corruption -> true);
    }

    /**
     * Adds the removal of all of a replica's data to a batch, including its seen-set and marks. The replica object must
     * not be used afterwards.
     */
    public static void erase(ReplicaId id, WriteBatch batch) {
        ReplicaKeys.erase(id, batch);
    }

    /** As {@link #erase(ReplicaId, WriteBatch)}, for an open replica. A healthy one knows which kinds of entries it cannot have. */
    public static void erase(
            ReplicaId id, BucketDefinition bucket, ReplicaStore store, boolean hasUnfinishedStream, WriteBatch batch) {
        Set<ReplicaKeys.OptionalEntries> absent = EnumSet.noneOf(ReplicaKeys.OptionalEntries.class);
        for (ReplicaKeys.OptionalEntries kind : ReplicaKeys.OptionalEntries.values()) {
            boolean mayExist = switch (kind) {
                case OWN_CONTEXTS -> store.lastOwnContext() > 0;
                case STREAMS -> hasUnfinishedStream;
                case EXPIRIES -> store.mayHaveExpiries();
                case INDEXES ->
                    !store.fieldIndexes().isEmpty() || store.fieldIndexes().mayHaveDropped();
                case REGISTERS -> bucket.options().linearizable();
            };
            if (!mayExist && store.healthTracker().health() == ReplicaHealth.HEALTHY) {
                absent.add(kind);
            }
        }
        ReplicaKeys.erase(id, absent, batch);
    }
}
