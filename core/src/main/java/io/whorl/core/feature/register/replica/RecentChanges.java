package io.whorl.core.feature.register.replica;

import io.whorl.core.feature.register.RegisterCache;
import io.whorl.core.feature.register.RegisterCaches;
import io.whorl.core.feature.register.RegisterCaches.CacheContent;
import io.whorl.core.ring.KeyHash;
import io.whorl.core.ring.ReplicaId;
import java.util.Optional;

/**
 * The last changes that a writer has committed in its term. A register's record names only the operation that changed it
 * last. With this log, the writer can also tell a retry whether its operation was applied and then overwritten.
 *
 * <p>No other node commits a change during the term, and the oldest entries are dropped first. So the entries of a
 * register are all of its changes since the version that the first of them replaced.
 */
final class RecentChanges {
    /** The log is searched from end to end, so it stays short even if there is memory. */
    static final int MAX_CHANGES = 1_000;

    /** By version. */
    private final RegisterCache<Long, CommittedChange> changes;

    /**
     * A change in the log.
     *
     * @param previousVersion an upper bound for the version of the register's change before this one
     * @param replacedValue true if the register had a value, whose version is then {@code previousVersion}
     */
    record CommittedChange(long keyHash, long operation, long previousVersion, boolean replacedValue, long version) {}

    RecentChanges(RegisterCaches caches, ReplicaId id) {
        this.changes = caches.open(id, CacheContent.CHANGES, version -> 0, evicted -> {});
    }

    /** Releases the log at the end of the term. */
    void close() {
        changes.close();
    }

    /** Records a change that a majority has stored. */
    void add(byte[] key, long operation, long previousVersion, boolean replacedValue, long version) {
        if (changes.values().size() == MAX_CHANGES) {
            changes.evictOldest();
        }
        changes.put(version, new CommittedChange(KeyHash.of(key), operation, previousVersion, replacedValue, version));
    }

    /** Returns the change that an operation has made to a register, or empty if the log has no such change. */
    Optional<CommittedChange> changeBy(byte[] key, long operation) {
        long keyHash = KeyHash.of(key);
        for (CommittedChange change : changes.values()) {
            if (change.operation == operation && change.keyHash == keyHash) {
                return Optional.of(change);
            }
        }
        return Optional.empty();
    }

    /** Returns the version after which the log has every change of a register that has the given version now. */
    long completeAfter(byte[] key, long currentVersion) {
        long keyHash = KeyHash.of(key);
        for (CommittedChange change : changes.values()) {
            if (change.keyHash == keyHash) {
                return change.previousVersion;
            }
        }
        return currentVersion;
    }
}
