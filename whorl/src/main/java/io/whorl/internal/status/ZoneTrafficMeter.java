package io.whorl.internal.status;

import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Adds up, by zone, the bytes that the transport counts for each peer. The transport forgets a peer that is gone, but
 * these totals never decrease. Thread-safe.
 */
final class ZoneTrafficMeter {
    private final SortedMap<String, Long> totals = new TreeMap<>();
    private Map<NodeId, Long> counted = Map.of();

    /**
     * Adds what the members have sent since the last call, and returns the totals of all zones that were ever seen.
     *
     * @param members the current members of other zones
     */
    synchronized SortedMap<String, Long> update(List<Member> members, ToLongFunction<NodeId> receivedBytes) {
        Map<NodeId, Long> current = new HashMap<>();
        for (Member member : members) {
            long bytes = receivedBytes.applyAsLong(member.id());
            long before = counted.getOrDefault(member.id(), 0L);
            totals.merge(member.zone(), bytes < before ? bytes : bytes - before, Long::sum);
            current.put(member.id(), bytes);
        }
        counted = current;
        return new TreeMap<>(totals);
    }
}
