package io.whorl.core.store;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.store.layout.StoredValueCodec;
import io.whorl.core.version.DotSet;
import java.util.Optional;

/** The puts and deletes that one storage entry shows a replica to have had. */
public record StoredWrites(ReplicaId replica, DotSet dots) {

    /**
     * Decodes a record, an entry of a dot log or a checkpoint. Returns empty for any other entry.
     *
     * @throws io.whorl.core.version.MalformedBytesException if the value is malformed
     */
    public static Optional<StoredWrites> of(Space space, byte[] key, byte[] value) {
        return switch (space) {
            case RECORDS ->
                ReplicaKeys.replicaOf(key)
                        .map(id -> new StoredWrites(
                                id, StoredValueCodec.openRecord(value, false).siblingDots()));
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
