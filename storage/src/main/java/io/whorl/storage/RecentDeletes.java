package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.version.ByteKey;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Remembers where data has been deleted since it was last purged, with one key for each replica. Thread-safe. */
final class RecentDeletes {
    /** With more, any slice of a purge is likely to have deleted data. */
    private static final int MAX_KEYS = 4_096;

    /** The length of a replica's id, with which the keys of its records begin. */
    private static final int PREFIX_BYTES = 12;

    private final Map<DeletedKey, DeletedKey> byPrefix = new LinkedHashMap<>();

    /** A deleted key, or the start of a deleted range. */
    record DeletedKey(Space space, ByteKey key) {}

    /** Takes note of a batch that a full disk has accepted. A put of a record marks a delete in such a batch. */
    void onAppliedWhileFull(List<BatchOperation> changes) {
        for (BatchOperation change : changes) {
            if (change instanceof WriteBatch.DeleteEntry delete && change.space() != Space.DOTS) {
                add(change.space(), delete.key());
            } else if (change instanceof WriteBatch.PutEntry put && change.space() == Space.RECORDS) {
                add(change.space(), put.key());
            }
        }
    }

    synchronized void add(Space space, byte[] key) {
        if (byPrefix.size() < MAX_KEYS) {
            // In the meta space, a tag precedes the id.
            byte[] prefix = Arrays.copyOf(key, PREFIX_BYTES + (space == Space.META ? 1 : 0));
            byPrefix.putIfAbsent(
                    new DeletedKey(space, new ByteKey(prefix)), new DeletedKey(space, new ByteKey(key.clone())));
        }
    }

    synchronized Optional<DeletedKey> oldest() {
        return byPrefix.values().stream().findFirst();
    }

    synchronized void forget(Predicate<DeletedKey> isPurged) {
        byPrefix.values().removeIf(isPurged);
    }
}
