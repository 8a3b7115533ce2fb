package io.whorl.core.store.index;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.HybridTimestamp;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored index of a replica's expiring values: one entry for each, ordered by the minute in which a sweep has to
 * check its key.
 */
public final class ExpiryIndex {
    private static final long MINUTE_MILLIS = 60_000;
    private static final long LONG_LIFE_MILLIS = 60 * MINUTE_MILLIS;
    private static final byte[] EMPTY = new byte[0];

    private final ReplicaId id;
    private final StorageEngine storage;

    /**
     * Never reset, because a batch with a new entry may not have been applied yet. Most buckets have no expiring values, and
     * a sweep would otherwise open a cursor for each of their replicas.
     */
    private boolean mayHaveEntries;

    private boolean hasReadEarliest;

    /**
     * An entry of the index.
     *
     * @param minute when to check the key, in minutes since 1970
     * @param key the key of a record
     */
    public record DueKey(int minute, byte[] key) {}

    public ExpiryIndex(ReplicaId id, StorageEngine storage) {
        this.id = id;
        this.storage = storage;
    }

    /**
     * Adds an entry to the batch for each expiring value that the key did not have before, and returns their earliest
     * expiry.
     */
    public long add(byte[] key, Record before, Record after, WriteBatch batch) {
        long earliest = Long.MAX_VALUE;
        for (int i = 0; i < after.siblings().size(); i++) {
            Sibling sibling = after.siblings().get(i);
            if (sibling.expiry() != 0 && !before.has(sibling.dot())) {
                schedule(key, minuteAfter(sibling.expiry()), batch);
                earliest = Math.min(earliest, sibling.expiry());
            }
        }
        return earliest;
    }

    /**
     * Adds to the batch the removal of the entries of values that a write replaces. Otherwise those stay until they are
     * due, which for a key that is overwritten all the time takes more space than its record.
     */
    public void removeReplaced(byte[] key, Record before, Record after, WriteBatch batch) {
        for (int i = 0; i < before.siblings().size(); i++) {
            Sibling sibling = before.siblings().get(i);
            int minute = minuteAfter(sibling.expiry());
            if (sibling.expiry() != 0 && !mayNeedEntry(minute, before, after)) {
                batch.delete(Space.META, ReplicaKeys.expiry(id, minute, key));
            }
        }
    }

    /**
     * Returns true if a value expires more than an hour after it was written. On disk, only such values are worth the read
     * that {@link #removeReplaced} may need. Others leave at most one entry for each minute of that hour.
     */
    public static boolean hasLongLivedValue(Record record) {
        for (int i = 0; i < record.siblings().size(); i++) {
            Sibling sibling = record.siblings().get(i);
            if (sibling.expiry() - HybridTimestamp.wallMillis(sibling.timestamp()) > LONG_LIFE_MILLIS) {
                return true;
            }
        }
        return false;
    }

    /** A value that was stored before may have had its check postponed to any later minute. */
    private static boolean mayNeedEntry(int minute, Record before, Record after) {
        for (int i = 0; i < after.siblings().size(); i++) {
            Sibling sibling = after.siblings().get(i);
            int due = minuteAfter(sibling.expiry());
            if (sibling.expiry() != 0 && (due == minute || (due < minute && before.has(sibling.dot())))) {
                return true;
            }
        }
        return false;
    }

    /** Adds an entry to the batch, so that the key is checked in the given minute since 1970. */
    public void schedule(byte[] key, int minute, WriteBatch batch) {
        mayHaveEntries = true;
        batch.put(Space.META, ReplicaKeys.expiry(id, minute, key), EMPTY);
    }

    /** Adds the removal of an entry to the batch. */
    public void remove(DueKey entry, WriteBatch batch) {
        batch.delete(Space.META, ReplicaKeys.expiry(id, entry.minute(), entry.key()));
    }

    /** Returns the first entries of the current minute and of earlier ones. The time is in wall milliseconds. */
    public List<DueKey> due(long now, int maxEntries) {
        return entries(ReplicaKeys.expiries(id), (int) (now / MINUTE_MILLIS), maxEntries);
    }

    /**
     * Returns entries of values that may have expired by the given time, including entries that are not due yet.
     *
     * @param from the entry to start with, or null for the first
     */
    public List<DueKey> mayHaveExpired(long time, DueKey from, int maxEntries) {
        byte[] start = from == null ? ReplicaKeys.expiries(id) : ReplicaKeys.expiry(id, from.minute(), from.key());
        // The cluster time can go back.
        int lastMinute = Math.max(minuteAfter(time), from == null ? 0 : from.minute());
        return entries(start, lastMinute, maxEntries);
    }

    private List<DueKey> entries(byte[] from, int lastMinute, int maxEntries) {
        if (!mayHaveEntries && (hasReadEarliest || earliest() == Long.MAX_VALUE)) {
            return List.of();
        }
        List<DueKey> due = new ArrayList<>();
        byte[] to = ReplicaKeys.expiry(id, lastMinute + 1, EMPTY);
        try (StorageEngine.Cursor cursor = storage.scan(Space.META, from, to)) {
            while (due.size() < maxEntries && cursor.next()) {
                byte[] stored = cursor.key();
                due.add(new DueKey(ReplicaKeys.minuteOfExpiry(stored), ReplicaKeys.keyOfExpiry(stored)));
            }
        }
        return due;
    }

    /**
     * Returns a time before which no stored value expires, in wall milliseconds, or {@code Long.MAX_VALUE} if none
     * expires.
     */
    public long earliest() {
        byte[] prefix = ReplicaKeys.expiries(id);
        try (StorageEngine.Cursor cursor = storage.scan(Space.META, prefix, ByteKey.endOfPrefix(prefix))) {
            boolean hasEntry = cursor.next();
            mayHaveEntries |= hasEntry;
            hasReadEarliest = true;
            return hasEntry ? (ReplicaKeys.minuteOfExpiry(cursor.key()) - 2) * MINUTE_MILLIS : Long.MAX_VALUE;
        }
    }

    /** Returns the first minute that begins at least one minute after the expiry. */
    private static int minuteAfter(long expiry) {
        return (int) ((expiry + 2 * MINUTE_MILLIS - 1) / MINUTE_MILLIS);
    }
}
