package io.whorl.core.coordinate;

import io.whorl.core.ring.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Tracks the peers that have sent nothing since a request from this lane to them timed out. */
final class SilentPeers {

    /**
     * A silence of this length counts against a peer even if it responds to probes. No response takes this long in a
     * healthy cluster.
     */
    private static final long LONG_SILENCE_NANOS = 1_000_000_000L;

    /** How long a silence counts against a peer after the last timeout. */
    private static final long RECENT_TIMEOUT_NANOS = 5_000_000_000L;

    private final Map<NodeId, SilentPeriod> silent = new TreeMap<>();

    /** Each time is in an array of one element, so that a message allocates nothing. */
    private final Map<NodeId, long[]> lastMessageAt = new LinkedHashMap<>();

    /**
     * @param since when the first unanswered request was sent, or the peer's last message if that was later
     * @param lastTimeout when a request last timed out
     */
    private record SilentPeriod(long since, long lastTimeout) {}

    /** Returns the time since the peer's last message to this lane. */
    long silenceNanos(NodeId peer, long now) {
        long[] last = lastMessageAt.get(peer);
        return last == null ? Long.MAX_VALUE : now - last[0];
    }

    /** Forgets when a peer has last sent a message, so that nodes which have left take no memory. */
    void onDisconnected(NodeId peer) {
        lastMessageAt.remove(peer);
    }

    void onMessage(NodeId peer, long now) {
        lastMessageAt.computeIfAbsent(peer, first -> new long[1])[0] = now;
        if (!silent.isEmpty()) {
            silent.remove(peer);
        }
    }

    /** @param sentAt when the request that has timed out was sent */
    void onTimeout(NodeId peer, long sentAt, long now) {
        SilentPeriod previous = silent.get(peer);
        boolean continues = previous != null && sentAt - previous.lastTimeout < RECENT_TIMEOUT_NANOS;
        // An overloaded peer lets some requests time out while it responds to others.
        long since = now - Math.min(now - sentAt, silenceNanos(peer, now));
        silent.put(peer, new SilentPeriod(continues ? previous.since : since, now));
    }

    boolean isSilent(NodeId peer) {
        return !silent.isEmpty() && silent.containsKey(peer);
    }

    /**
     * Returns true if a request to the peer has timed out recently, and the peer had been silent for a long time by
     * then.
     */
    boolean isLongSilent(NodeId peer, long now) {
        SilentPeriod silence = silent.get(peer);
        return silence != null
                && silence.lastTimeout - silence.since >= LONG_SILENCE_NANOS
                && now - silence.lastTimeout < RECENT_TIMEOUT_NANOS;
    }
}
