package io.whorl.core.feature.order;

import io.whorl.core.coordinate.PeerHealth;
import io.whorl.core.coordinate.PeerHealth.Fitness;
import io.whorl.core.coordinate.PeerHealth.Stake;
import io.whorl.core.coordinate.PeerNetwork;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Lane;

/** Limits how long a write that has its quorum waits for {@link CoordinatorReports}. Most puts never need one. */
final class ReportWait {
    /** A report that takes longer may have been lost, or may have to cross a network partition. */
    static final long MAX_REPORT_NANOS = 1_000_000_000L;

    /** The most that a sick coordinator of updates adds to a put that has met no concurrent write. */
    private static final long MAX_BRIEF_NANOS = 100_000_000L;

    private final ShardContext shard;
    private final long startedAt;
    private final Runnable recheck;

    private long sentAt;
    private Lane.Timer timer;

    /** @param recheck runs when the wait may have ended */
    ReportWait(ShardContext shard, long startedAt, Runnable recheck) {
        this.shard = shard;
        this.startedAt = startedAt;
        this.sentAt = startedAt;
        this.recheck = recheck;
    }

    /**
     * Returns true if a delete still waits for the node. It passes over a silent or suspected node within half of its timeout.
     * A node that is only slow still applies updates, so the delete waits for it unless it is too far away to respond in time.
     */
    boolean continuesForDelete(NodeId node, long deadlineNanos) {
        PeerNetwork peers = shard.peers();
        long halfTimeNanos = (deadlineNanos - startedAt) / 2;
        long waitedNanos = shard.now() - startedAt;
        if (!peers.isConnected(node)) {
            return continuesFor(
                    node,
                    Math.min(halfTimeNanos, PeerHealth.MAX_ARRIVAL_NANOS + peers.roundTripNanos(node)) - waitedNanos);
        }
        // A round trip varies, and a second step may have to follow it.
        if (peers.distanceNanos(node) > halfTimeNanos + halfTimeNanos / 2) {
            return false;
        }
        long silenceNanos = peers.mayPassOver(node, Stake.RESPONSE)
                ? waitedNanos
                : Math.min(waitedNanos, peers.monitor().silenceNanos(node));
        return continuesFor(node, halfTimeNanos - silenceNanos);
    }

    /** Returns true if a put still waits for the node, which is overdue after the given time. */
    boolean continuesForPut(NodeId node, long overdueNanos) {
        return continuesFor(node, startedAt + Math.min(overdueNanos, MAX_REPORT_NANOS) - shard.now());
    }

    /** Returns true if a put that could also act on a late report still waits for the node. It waits only for a healthy one. */
    boolean continuesBriefly(NodeId node, long overdueNanos) {
        PeerNetwork peers = shard.peers();
        return peers.fitness(node) == Fitness.FIT
                && !peers.isDistant(node)
                && peers.roundTripNanos(node) < MAX_BRIEF_NANOS
                && continuesForPut(node, Math.min(overdueNanos, MAX_BRIEF_NANOS));
    }

    private boolean continuesFor(NodeId node, long remainingNanos) {
        cancel();
        if (remainingNanos > 0) {
            timer = shard.schedule(
                    Math.min(remainingNanos, shard.peers().monitor().nanosUntilPresumedDown(node)), recheck);
        } else {
            shard.peers().onTimeout(node);
        }
        return remainingNanos > 0;
    }

    /** Returns true once a second. A full connection may have dropped the response. */
    boolean tryResend() {
        boolean isDue = shard.now() - sentAt >= MAX_REPORT_NANOS;
        sentAt = isDue ? shard.now() : sentAt;
        return isDue;
    }

    void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
