package io.whorl.core.store;

import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A write that a replica has tried to store. Used only by {@link io.whorl.core.bugs.PlantedBug#DELIVERED_BEFORE_STORED},
 * which sends it to followers whether or not it was stored.
 */
public record PlantedUnstoredWrite(byte[] key, Record record, Dot dot) {

    /**
     * Delivers a write that neither the replica nor the follower has seen, and returns the replica's dots with that write.
     *
     * @param write may be null
     */
    public static Optional<DotSet> deliver(
            PlantedUnstoredWrite write, DotSet seen, DotSet position, BiConsumer<byte[], Record> follower) {
        if (write == null || seen.contains(write.dot) || position.contains(write.dot)) {
            return Optional.empty();
        }
        follower.accept(write.key, write.record);
        return Optional.of(seen.add(write.dot));
    }
}
