package io.whorl.core.store.index;

import io.whorl.core.store.index.SizeLedger.ListedKey;
import io.whorl.core.version.ByteKey;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The keys of a replica with the lowest ranks. The list has every key whose rank is below its <em>horizon</em>. If it
 * outgrows its capacity, the key with the highest rank leaves it, and the horizon moves back to that rank.
 */
final class RankedKeys {
    private static final int REFILL_DIVISOR = 4;
    private static final long NO_HORIZON = Long.MAX_VALUE;

    private final Map<ByteKey, ListedKey> byKey = new LinkedHashMap<>();
    private final NavigableSet<ListedKey> inOrder = new TreeSet<>();
    private long horizon = NO_HORIZON;

    /** Returns the key's entry, or null if it is not listed. */
    ListedKey get(ByteKey key) {
        return byKey.get(key);
    }

    /** Returns the entries, lowest rank first. */
    Iterator<ListedKey> iterator() {
        return inOrder.iterator();
    }

    /** Returns true if the list has all keys up to the given rank. */
    boolean isCompleteUpTo(long rank) {
        return horizon == NO_HORIZON || rank < horizon;
    }

    /** Returns true if no key has been left out. */
    boolean isComplete() {
        return horizon == NO_HORIZON;
    }

    /** Returns true if keys were left out, and few of the listed ones remain. */
    boolean needsRefill(long capacity) {
        return !isComplete() && inOrder.size() <= capacity / REFILL_DIVISOR;
    }

    /** Forgets that keys were left out, because the caller is about to offer all keys again. */
    void beginRefill() {
        horizon = NO_HORIZON;
    }

    void clear() {
        byKey.clear();
        inOrder.clear();
    }

    /** @param listed null if the key has no rank */
    void update(ByteKey key, ListedKey listed, long capacity) {
        boolean belongs = listed != null && listed.rank() <= horizon;
        ListedKey previous = belongs ? byKey.put(key, listed) : byKey.remove(key);
        if (previous != null) {
            inOrder.remove(previous);
        }
        if (belongs) {
            inOrder.add(listed);
            while (inOrder.size() > capacity) {
                ListedKey last = inOrder.pollLast();
                byKey.remove(new ByteKey(last.key()));
                horizon = Math.min(horizon, Math.min(last.rank(), NO_HORIZON - 1));
            }
        }
    }
}
