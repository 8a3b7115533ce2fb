package io.whorl.core.feature.register.replica;

import io.whorl.core.feature.register.RegisterCache;
import io.whorl.core.feature.register.RegisterCaches;
import io.whorl.core.feature.register.RegisterCaches.CacheContent;
import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.SkippedTime;
import io.whorl.core.version.ByteKey;

/**
 * Tracks when a replica stored the current version of each register, so that a lock's lease can expire while no caller
 * is watching it.
 *
 * <p>Every replica tracks this, not only the writer, because the writer often dies together with the lock's owner. The
 * times are kept in memory, and only for the most recently changed registers. Any other register was stored before the
 * replica was opened or before the last evicted entry, and is aged from then. An age can therefore be too low, but
 * never too high.
 */
final class VersionAges {
    private final RegisterCache<ByteKey, StoredVersion> entries;

    private final SkippedTime skipped;
    private long untrackedSince;

    /**
     * Two writers can use one version number for different changes, so the operation is part of a version's identity.
     */
    private record StoredVersion(long version, long operation, long storedAt, boolean wasNew) {}

    VersionAges(RegisterCaches caches, ReplicaId id, long openedAt, SkippedTime skipped) {
        this.entries = caches.open(
                id, CacheContent.AGES, key -> key.bytes().length, evicted -> untrackedSince = evicted.storedAt());
        this.skipped = skipped;
        this.untrackedSince = openedAt;
    }

    /**
     * Records that the replica has stored a record. A version that is stored again in a later term keeps its age.
     *
     * @param isNew false if the record is a copy, which other replicas may have had for any time
     */
    void onStored(byte[] key, RegisterRecord record, boolean isNew, long now) {
        ByteKey name = new ByteKey(key);
        StoredVersion previous = entries.get(name);
        if (record.isRemoved()) {
            entries.remove(name);
        } else if (previous == null
                || previous.version() != record.version()
                || previous.operation() != record.operation()) {
            entries.put(name, new StoredVersion(record.version(), record.operation(), now, isNew));
        }
    }

    /**
     * Returns a lower bound of the time for which the replica has had its value of a register. The register must have a
     * value.
     */
    long ageNanos(byte[] key, long now) {
        StoredVersion entry = entries.get(new ByteKey(key));
        long storedAt = entry == null ? untrackedSince : entry.storedAt();
        return now - storedAt + skipped.nanosSince(storedAt);
    }

    /** Returns true if the age of a register counts from the change that wrote its value. */
    boolean isComplete(byte[] key) {
        StoredVersion entry = entries.get(new ByteKey(key));
        return entry != null && entry.wasNew();
    }
}
