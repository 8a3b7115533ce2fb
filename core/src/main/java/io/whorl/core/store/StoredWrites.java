package io.whorl.core.store;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.Optional;

/**
 * The puts and deletes that one storage entry shows a replica to have had.
 *
 * @param key the key of a record or a hint; empty for other entries
 * @param siblings the siblings of that record or hint, possibly without their values
 */
public record StoredWrites(ReplicaId replica, DotSet dots, byte[] key, List<Sibling> siblings) {

    private StoredWrites(ReplicaId replica, DotSet dots) {
        this(replica, dots, new byte[0], List.of());
    }

    /**
     * Decodes a record, an entry of a dot log or a checkpoint. Returns empty for any other entry.
     *
     * @throws io.whorl.core.version.MalformedBytesException if the value is malformed
     */
    public static Optional<StoredWrites> of(Space space, byte[] key, byte[] value) {
        return switch (space) {
            case RECORDS ->
                ReplicaKeys.replicaOf(key).map(id -> {
                    Record record = StoredValueCodec.openRecord(value, false);
                    return new StoredWrites(id, record.siblingDots(), ReplicaKeys.keyOfRecord(key), record.siblings());
                });
            case DOTS -> ReplicaKeys.replicaOf(key).map(id -> new StoredWrites(id, DotSet.of(ReplicaKeys.dotOf(key))));
            case META ->
                ReplicaKeys.replicaOfSeen(key).map(id -> new StoredWrites(id, StoredValueCodec.openDots(value)));
            case HINTS -> Optional.empty();
        };
    }

    /** Returns true for the entry of a register, whose writes have no dots. */
    public static boolean isRegister(Space space, byte[] key) {
        return space == Space.META && ReplicaKeys.isRegister(key);
    }
}
