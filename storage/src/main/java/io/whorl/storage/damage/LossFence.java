package io.whorl.storage.damage;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.store.layout.HealthMark;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Keeps a running replica from mistaking the entries that a {@link DatabaseRepair} has removed for deleted ones.
 *
 * <p>The repair stores the replica's quarantine mark, but a replica reads that mark only when it is opened. All reads of
 * its records and dots therefore fail, and the mark stays as it is, until the replica has stored a quarantine mark
 * itself or is erased. Thread-safe.
 */
public final class LossFence {
    private final Map<ReplicaId, String> reasons = new ConcurrentHashMap<>();

    /** Returns true if the change quarantines a replica, whose salvage then starts from the beginning. */
    public static boolean isQuarantine(BatchOperation change) {
        if (change.space() != Space.META
                || !(change instanceof WriteBatch.PutEntry put)
                || !ReplicaKeys.isHealth(put.key())) {
            return false;
        }
        HealthMark mark = StoredValueCodec.openHealth(put.value());
        return mark.stage() == HealthMark.Stage.RECORDS && mark.isAtStart();
    }

    public static WriteBatch.PutEntry quarantine(ReplicaId replica, String reason) {
        byte[] mark = StoredValueCodec.sealHealth(HealthMark.unreadable("replica " + replica + ": " + reason));
        return new WriteBatch.PutEntry(Space.META, ReplicaKeys.health(replica), mark);
    }

    void add(ReplicaId replica, String reason) {
        reasons.put(replica, reason);
    }

    public boolean isEmpty() {
        return reasons.isEmpty();
    }

    Stream<ReplicaId> replicas() {
        return reasons.keySet().stream();
    }

    /** Throws if the key belongs to the records or dots of a fenced replica. */
    public void check(Space space, byte[] key) {
        if (!isEmpty() && (space == Space.RECORDS || space == Space.DOTS)) {
            ReplicaKeys.replicaOf(key).map(reasons::get).ifPresent(reason -> {
                throw StorageException.repairable(reason, null);
            });
        }
    }

    /** Returns the changes, followed by the quarantine marks that they would overwrite or delete too early. */
    public List<BatchOperation> keepingMarks(List<BatchOperation> changes) {
        List<BatchOperation> all = new ArrayList<>(changes);
        if (changes.stream().anyMatch(LossFence::changesHealth)) {
            reasons.forEach((replica, reason) -> {
                byte[] key = ReplicaKeys.health(replica);
                if (changes.stream().anyMatch(change -> touches(change, key) && !lifts(change))) {
                    all.add(quarantine(replica, reason));
                }
            });
        }
        return all;
    }

    /** Lifts the fences of the replicas that the applied changes have quarantined or erased. */
    public void onApplied(List<BatchOperation> changes) {
        for (BatchOperation change : changes) {
            if (lifts(change)) {
                reasons.keySet().removeIf(replica -> touches(change, ReplicaKeys.health(replica)));
            }
        }
    }

    private static boolean lifts(BatchOperation change) {
        return change instanceof WriteBatch.DeleteRange || isQuarantine(change);
    }

    private static boolean changesHealth(BatchOperation change) {
        return change.space() == Space.META
                && !(change instanceof WriteBatch.DeleteRange)
                && ReplicaKeys.isHealth(keyOf(change));
    }

    private static boolean touches(BatchOperation change, byte[] metaKey) {
        if (change.space() != Space.META) {
            return false;
        }
        return change instanceof WriteBatch.DeleteRange range
                ? Arrays.compareUnsigned(range.from(), metaKey) <= 0 && Arrays.compareUnsigned(metaKey, range.to()) < 0
                : Arrays.equals(keyOf(change), metaKey);
    }

    private static byte[] keyOf(BatchOperation change) {
        return change instanceof WriteBatch.PutEntry put ? put.key() : ((WriteBatch.DeleteEntry) change).key();
    }
}
