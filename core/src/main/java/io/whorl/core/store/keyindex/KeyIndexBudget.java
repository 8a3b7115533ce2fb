package io.whorl.core.store.keyindex;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds the heap of one lane's {@link KeyIndex}es. When they exceed it, the index that was scanned longest ago is
 * cleared. The index of a replica that was dropped ends in the same way. Used on one lane only.
 */
public final class KeyIndexBudget {
    private final KeyIndexLimits limits;

    /** The indexes that use memory, in the order in which they were last scanned, or else were started. */
    private final Set<KeyIndex> indexes = new LinkedHashSet<>();

    private long bytes;

    public KeyIndexBudget(KeyIndexLimits limits) {
        this.limits = limits;
    }

    /** Returns true if replicas may have indexes at all. */
    public boolean isEnabled() {
        return limits.maxBytes() > 0;
    }

    /** Returns the estimated heap size of all indexes. */
    long bytes() {
        return bytes;
    }

    /** Returns true if this many records of this total size are large enough for an index. */
    boolean areLarge(int records, long recordBytes) {
        return recordBytes >= (long) records * limits.minRecordBytes();
    }

    /** Moves an index to the end of the order of eviction. */
    void onScanned(KeyIndex index) {
        if (indexes.remove(index)) {
            indexes.add(index);
        }
    }

    /**
     * Accounts for a change of an index's size, and clears indexes until all of them fit. That may include this index.
     *
     * @param growth the added bytes; negative if the index has shrunk
     */
    void onResized(KeyIndex index, long growth) {
        bytes += growth;
        if (index.bytes() == 0) {
            indexes.remove(index);
        } else if (index.bytes() > limits.maxBytes()) {
            index.clear(); // clearing the others would not help
        } else {
            indexes.add(index);
        }
        while (growth > 0 && bytes > limits.maxBytes()) {
            indexes.iterator().next().clear();
        }
    }
}
