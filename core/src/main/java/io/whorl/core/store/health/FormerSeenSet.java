package io.whorl.core.store.health;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.MalformedBytesException;
import io.whorl.core.version.RetiredIncarnations;
import java.util.Optional;

/**
 * Stores the dots that a quarantined replica had seen before its salvage. Once the replica has them again, its damage has
 * left no peer with the last copy of a write.
 */
final class FormerSeenSet {
    private FormerSeenSet() {}

    /** Returns empty if the set is absent or unreadable. Its retirement mark is not resolved. */
    static Optional<DotSet> read(ReplicaId id, StorageEngine storage) {
        byte[] stored = StorageFailure.getUnlessCorrupt(
                () -> storage.get(Space.META, ReplicaKeys.formerSeen(id)), corruption -> null);
        try {
            return Optional.ofNullable(stored).map(StoredValueCodec::openDots);
        } catch (MalformedBytesException e) {
            return Optional.empty();
        }
    }

    /** Adds to the stored set, because a replica may be damaged again before it is rebuilt. */
    static void add(ReplicaId id, StorageEngine storage, DotSet seen, RetiredIncarnations retired, WriteBatch batch) {
        DotSet all = read(id, storage)
                .map(earlier -> earlier.resolved(retired).join(seen))
                .orElse(seen);
        batch.put(Space.META, ReplicaKeys.formerSeen(id), StoredValueCodec.sealDots(all));
    }
}
