package io.whorl.core.handoff;

import io.whorl.core.meter.Counter;
import io.whorl.core.meter.Meters;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.QuarantinedException;
import io.whorl.core.version.ByteKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a lane's unreadable hints. Such a hint may be the only copy of an acknowledged write, so it is left on disk.
 * Requests for its key are rejected, rather than answered from the hints of the other targets alone.
 */
final class UnreadableHints {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableHints.class);

    private final HintBudget budget;
    private final Meters meters;
    private final TreeSet<ByteKey> hints = new TreeSet<>();

    /** By key, the number of targets whose hint is unreadable. */
    private final Map<ByteKey, Integer> keys = new TreeMap<>();

    private String listingFailure;
    private boolean miscounted;
    private Runnable onUnreadable = () -> {};

    UnreadableHints(HintBudget budget, Meters meters) {
        this.budget = budget;
        this.meters = meters;
    }

    /** Returns true if any hint is unreadable, or the hints have to be counted again. */
    boolean isAny() {
        return needsRecount() || !hints.isEmpty();
    }

    boolean needsRecount() {
        return listingFailure != null || miscounted;
    }

    /** Records that hints which were counted have disappeared. */
    void markMiscounted() {
        miscounted = true;
        onUnreadable.run();
    }

    /** Forgets all faults, before the hints are counted again. */
    void clear() {
        hints.forEach(hint -> budget.markReadable(HintKeys.targetOf(hint.bytes())));
        hints.clear();
        keys.clear();
        listingFailure = null;
        miscounted = false;
    }

    /** Sets the listener that is called whenever a hint turns out to be unreadable. */
    void onUnreadable(Runnable listener) {
        onUnreadable = listener;
    }

    boolean has(byte[] storageKey) {
        return !hints.isEmpty() && hints.contains(new ByteKey(storageKey));
    }

    /** Returns the storage keys of the unreadable hints. */
    List<byte[]> storageKeys() {
        return hints.stream().map(ByteKey::bytes).toList();
    }

    /** Records that a hint is readable again, which means that the fault was transient. */
    void markReadable(byte[] storageKey) {
        forget(storageKey);
        budget.markReadable(HintKeys.targetOf(storageKey));
        LOG.info(
                "A hint of replica {} for node {} can be read again, and will be handed over",
                HintKeys.replicaOf(storageKey),
                HintKeys.targetOf(storageKey));
    }

    /** Records an unreadable hint. Returns false if it was already known. */
    boolean add(byte[] storageKey, RuntimeException cause) {
        if (!hints.add(new ByteKey(storageKey))) {
            return false;
        }
        NodeId target = HintKeys.targetOf(storageKey);
        keys.merge(new ByteKey(HintKeys.withoutTarget(storageKey)), 1, Integer::sum);
        budget.markUnreadable(target);
        meters.add(Counter.HINTS_UNREADABLE);
        LOG.error(
                "A hint of replica {} for node {} cannot be read: {}. It stays on disk and is not handed over;"
                        + " node {} gets the other replicas' data through anti-entropy. Check the disk of this node",
                HintKeys.replicaOf(storageKey),
                target,
                cause.getMessage(),
                target);
        onUnreadable.run();
        return true;
    }

    /** Forgets a hint that was removed with its bucket or is readable again. */
    void forget(byte[] storageKey) {
        hints.remove(new ByteKey(storageKey));
        keys.computeIfPresent(
                new ByteKey(HintKeys.withoutTarget(storageKey)), (key, count) -> count == 1 ? null : count - 1);
    }

    /** Records that the hints cannot even be listed, so that any key may have an unreadable hint. */
    void markUnlistable(RuntimeException cause) {
        if (listingFailure == null) {
            listingFailure = "the hints kept here cannot be listed: " + cause.getMessage();
            LOG.error(
                    "Some hints cannot be listed: {}. This node stores no further hints, serves no reads from hints,"
                            + " and hands over those that it has found, until the damage is repaired. Check the disk",
                    cause.getMessage());
            onUnreadable.run();
        }
    }

    /** Returns the exception with which to reject a request for the key, or empty if all of its hints are readable. */
    Optional<QuarantinedException> rejectionFor(ReplicaId id, byte[] key) {
        if (listingFailure != null) {
            return Optional.of(new QuarantinedException(listingFailure, null));
        }
        if (keys.isEmpty() || !keys.containsKey(new ByteKey(HintKeys.withoutTarget(id, key)))) {
            return Optional.empty();
        }
        return Optional.of(
                new QuarantinedException("a hint of replica " + id + " exists for the key, but cannot be read", null));
    }
}
