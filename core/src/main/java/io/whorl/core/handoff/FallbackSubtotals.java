package io.whorl.core.handoff;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.Dot;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The dot of the last add that this incarnation has coordinated for each counter as a fallback node. Only that subtotal
 * may be continued. An earlier one, which another fallback node may send back late, is already included in the last
 * subtotal or in that of a replica node. Only the most recently used counters are remembered; an add to any other
 * starts a new subtotal.
 */
final class FallbackSubtotals {
    static final int MAX_COUNTERS = 4_096;

    private final Map<CounterKey, Dot> dots = new LinkedHashMap<>();

    private record CounterKey(ReplicaId replica, ByteKey key) {}

    void remember(ReplicaId replica, byte[] key, Dot dot) {
        CounterKey counterKey = new CounterKey(replica, new ByteKey(key));
        dots.remove(counterKey);
        dots.put(counterKey, dot);
        if (dots.size() > MAX_COUNTERS) {
            Iterator<CounterKey> oldest = dots.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
    }

    boolean isLast(ReplicaId replica, byte[] key, Dot dot) {
        return dot.equals(dots.get(new CounterKey(replica, new ByteKey(key))));
    }
}
