package io.whorl.internal.client;

import io.whorl.core.ring.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects members that are connected to a client but have stopped responding, because they are frozen or their packets
 * are dropped.
 *
 * <p>The transport closes such a connection only after ten seconds, and a write that was sent on it cannot be retried
 * elsewhere. So a member with an outstanding response is probed, which distinguishes a slow call from an unresponsive
 * member. Once one member is unresponsive, all others are probed too, because a network partition may have cut them off
 * as well. A cluster that responds promptly receives no probes.
 *
 * <p>Thread-safe. Times are those of {@link io.whorl.core.spi.Lane#nanoTime}.
 */
final class UnresponsiveMemberDetector {
    /**
     * How long a response may be outstanding before the member is probed, and how often {@link #dueForProbe} should be
     * called.
     */
    static final long PROBE_AFTER_NANOS = 250_000_000L;

    /** How long a member has to respond to a probe. */
    static final long PROBE_TIMEOUT_NANOS = 500_000_000L;

    /** For each member, when the first call since its last response was sent. */
    private final Map<NodeId, Long> outstandingSince = new ConcurrentHashMap<>();

    private final Map<NodeId, PendingProbe> probes = new ConcurrentHashMap<>();

    /** The members that have announced that they are about to close. */
    private final Set<NodeId> closing = ConcurrentHashMap.newKeySet();

    /** An outstanding probe. {@code followsTimeout} is true if the previous probe timed out. */
    private record PendingProbe(long sentAt, boolean followsTimeout) {}

    /** Records that a call is about to be sent to the member. */
    void onCallSent(NodeId member, long now) {
        if (!outstandingSince.containsKey(member)) {
            outstandingSince.putIfAbsent(member, now);
        }
    }

    /** Records that the member has responded to any call, or has a new connection. */
    void clear(NodeId member) {
        outstandingSince.remove(member);
        probes.remove(member);
    }

    /** Records whether the member is about to close. While it is, it counts as unresponsive. */
    void setClosing(NodeId member, boolean isClosing) {
        if (isClosing) {
            closing.add(member);
        } else {
            closing.remove(member);
        }
    }

    /** Returns true if a response from any member is outstanding. */
    boolean awaitsResponse() {
        return !outstandingSince.isEmpty() || !probes.isEmpty();
    }

    /** Returns the members to probe now, and records the probes. */
    List<NodeId> dueForProbe(Collection<NodeId> connected, long now) {
        outstandingSince.keySet().retainAll(connected);
        probes.keySet().retainAll(connected);
        boolean probesAll = probes.values().stream()
                .anyMatch(probe -> !probe.followsTimeout() && now - probe.sentAt() >= PROBE_TIMEOUT_NANOS);
        List<NodeId> due = new ArrayList<>();
        for (NodeId member : connected) {
            PendingProbe last = probes.get(member);
            boolean isDue = last == null
                    ? probesAll || now - outstandingSince.getOrDefault(member, now) >= PROBE_AFTER_NANOS
                    : now - last.sentAt() >= PROBE_TIMEOUT_NANOS;
            if (isDue) {
                probes.put(member, new PendingProbe(now, last != null));
                due.add(member);
            }
        }
        return due;
    }

    /** Returns true if the member is about to close, or has not responded since a probe of it timed out. */
    boolean isUnresponsive(NodeId member) {
        PendingProbe probe = probes.get(member);
        return (probe != null && probe.followsTimeout()) || closing.contains(member);
    }

    /** Returns the members in the given order, except that unresponsive ones come last. */
    List<NodeId> unresponsiveLast(List<NodeId> members) {
        if (probes.isEmpty() && closing.isEmpty()) {
            return members;
        }
        List<NodeId> ordered = new ArrayList<>();
        List<NodeId> unresponsive = new ArrayList<>();
        for (NodeId member : members) {
            (isUnresponsive(member) ? unresponsive : ordered).add(member);
        }
        ordered.addAll(unresponsive);
        return ordered;
    }
}
