package io.whorl.core.replica;

import io.whorl.core.ring.NodeId;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.DotSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * The seen-sets that unfinished streams have reported for the key ranges that they have covered. They also apply to
 * keys that are absent on both sides, and so have no record to store a context in. This matters because an older write
 * may arrive from another node before the stream ends and the local seen-set covers it.
 */
final class StreamedRanges {
    private final Map<NodeId, TreeMap<ByteKey, DotSet>> byPeer = new TreeMap<>();

    /**
     * Records that a stream has covered the next key range, which ends at {@code upTo}.
     *
     * @param peerSeen the peer's seen-set at the instant when it read the key range
     */
    void add(NodeId peer, DotSet peerSeen, byte[] upTo) {
        TreeMap<ByteKey, DotSet> ranges = byPeer.computeIfAbsent(peer, p -> new TreeMap<>());
        if (!ranges.isEmpty() && ranges.lastEntry().getValue().equals(peerSeen)) {
            ranges.pollLastEntry();
        }
        ranges.put(new ByteKey(upTo), peerSeen);
    }

    /** Forgets the ranges of a peer's stream, which has ended. */
    void remove(NodeId peer) {
        byPeer.remove(peer);
    }

    boolean isEmpty() {
        return byPeer.isEmpty();
    }

    /**
     * Returns the dots known for a key: the replica's seen-set, joined with the bases reported by the streams that have
     * covered the key.
     */
    DotSet knownDots(byte[] key, DotSet seen) {
        if (byPeer.isEmpty()) {
            return seen;
        }
        DotSet known = seen;
        for (TreeMap<ByteKey, DotSet> ranges : byPeer.values()) {
            Map.Entry<ByteKey, DotSet> range = ranges.ceilingEntry(new ByteKey(key));
            if (range != null) {
                known = known.join(range.getValue().bases());
            }
        }
        return known;
    }
}
