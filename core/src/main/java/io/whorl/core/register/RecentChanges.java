package io.whorl.core.register;

import io.whorl.core.ring.KeyHash;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * The last changes that a writer has committed in its term. A register's record names only the operation that changed it
 * last. With this log, the writer can also tell a retry whether its operation was applied and then overwritten.
 *
 * <p>No other node commits a change during the term, and the oldest entries are dropped first. So the entries of a
 * register are all of its changes since the version that the first of them replaced.
 */
final class RecentChanges {
    static final int MAX_CHANGES = 1_000;

    private final Queue<CommittedChange> changes = new ArrayDeque<>();

    private record CommittedChange(long keyHash, long operation, long previousVersion, long version) {}

    /**
     * Records a change that a majority has stored.
     *
     * @param previousVersion an upper bound for the version of the register's change before this one
     */
    void add(byte[] key, long operation, long previousVersion, long version) {
        if (changes.size() == MAX_CHANGES) {
            changes.remove();
        }
        changes.add(new CommittedChange(KeyHash.of(key), operation, previousVersion, version));
    }

    /** Returns the version with which an operation has changed a register, or empty if the log has no such change. */
    OptionalLong versionOf(byte[] key, long operation) {
        long keyHash = KeyHash.of(key);
        for (CommittedChange change : changes) {
            if (change.operation == operation && change.keyHash == keyHash) {
                return OptionalLong.of(change.version);
            }
        }
        return OptionalLong.empty();
    }

    /** Returns the version after which the log has every change of a register that has the given version now. */
    long completeAfter(byte[] key, long currentVersion) {
        long keyHash = KeyHash.of(key);
        for (CommittedChange change : changes) {
            if (change.keyHash == keyHash) {
                return change.previousVersion;
            }
        }
        return currentVersion;
    }
}
