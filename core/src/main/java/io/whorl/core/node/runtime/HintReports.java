package io.whorl.core.node.runtime;

import io.whorl.core.ring.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tracks which members have reported, in their responses to probes, that they hold no hints.
 *
 * <p>A hint can hold a write that no replica knows of. A replica must not remove an expired last-write-wins record
 * while such a write may still arrive, because nothing would be left to show that the write is older.
 *
 * <p>Times are monotonic nanoseconds. One lane updates the reports; any thread may query them.
 */
public final class HintReports {
    /** Time for anti-entropy to announce a delivered hint to the other replicas of its key. */
    private static final long SETTLE_NANOS = 30_000_000_000L;

    /** Members are probed in turn, in shuffled rounds, so two probes of one member are at most two rounds apart. */
    private static final int MAX_ROUNDS_BETWEEN_REPORTS = 3;

    private final long probeIntervalNanos;
    private final Map<NodeId, HintFreePeriod> hintFree = new ConcurrentSkipListMap<>();
    private volatile List<NodeId> members = List.of();

    /** The times of the first and the last of an unbroken series of reports without hints. */
    private record HintFreePeriod(long first, long last) {}

    /** Creates the reports of a node that probes one member in each interval. */
    public HintReports(long probeIntervalNanos) {
        this.probeIntervalNanos = probeIntervalNanos;
    }

    /** Sets the members of the cluster, including this node. */
    public void setMembers(Collection<NodeId> current) {
        members = List.copyOf(current);
        hintFree.keySet().retainAll(current);
    }

    /** Records whether a member, or this node itself, holds hints. */
    public void record(NodeId member, boolean holdsHints, long now) {
        if (holdsHints) {
            forget(member);
            return;
        }
        HintFreePeriod period = hintFree.get(member);
        boolean continues = period != null && isRecent(period, now);
        hintFree.put(member, new HintFreePeriod(continues ? period.first() : now, now));
    }

    /** Discards the reports of a member that has become unreachable, and may be collecting hints unobserved. */
    public void forget(NodeId member) {
        hintFree.remove(member);
    }

    /** Returns true unless every member has been without hints for long enough, and has confirmed that recently. */
    public boolean mayHintsBeInFlight(long now) {
        List<NodeId> current = members;
        if (current.size() == 1) {
            return false;
        }
        for (NodeId member : current) {
            HintFreePeriod period = hintFree.get(member);
            if (period == null || !isRecent(period, now) || now - period.first() < SETTLE_NANOS) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if every member's latest report names no hints, and is at most this old. */
    public boolean haveAllReportedNone(long maxAgeNanos, long now) {
        return members.stream()
                .map(hintFree::get)
                .allMatch(period -> period != null && now - period.last() <= maxAgeNanos);
    }

    private boolean isRecent(HintFreePeriod period, long now) {
        return now - period.last() <= MAX_ROUNDS_BETWEEN_REPORTS * probeIntervalNanos * members.size();
    }
}
