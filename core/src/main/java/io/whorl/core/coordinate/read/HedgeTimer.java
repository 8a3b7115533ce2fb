package io.whorl.core.coordinate.read;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.membership.liveness.PeerMonitor;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Lane;
import java.util.List;

/**
 * Tells a get when to ask one more node. A get that takes longer than the usual latency is hedged, up to
 * {@value #MAX_HEDGES} times in an attempt and within the budget of the {@link PeerMonitor} ("The Tail at Scale", CACM 2013).
 * A response that is far later than that may have been lost. The get then <em>fails over</em>, whatever the budget.
 */
final class HedgeTimer implements Lane.Timer, Runnable {
    private static final int MAX_HEDGES = 2;

    private final QuorumGet<?> get;
    private final ShardContext shard;
    private int hedges;
    private int failovers;
    private long dueAt;

    /** Null once cancelled. */
    private Lane.Timer timer;

    HedgeTimer(QuorumGet<?> get) {
        this.get = get;
        this.shard = get.shard;
    }

    /** Starts the timer for an attempt of the get. It runs until it is cancelled. */
    void start() {
        hedges = 0;
        schedule(0);
    }

    /** Schedules a check after the usual latency of the outstanding nodes, but not before the given time. */
    private void schedule(long minDelayNanos) {
        long delay = Math.min(failoverNanos(), Math.max(minDelayNanos, get.usualQuorumLatency()));
        dueAt = shard.now() + delay;
        timer = shard.schedule(delay, this);
    }

    private long failoverNanos() {
        return PeerMonitor.failoverNanos(get.timeoutNanos());
    }

    private boolean isPastHalfTime() {
        return get.params.deadlineNanos() - shard.now() <= get.timeoutNanos() / 2;
    }

    /**
     * After a stall of the lane, the timer can overtake responses that are already queued. Late in the read, fallback nodes
     * would then count in place of replica nodes that have responded, so those responses go first.
     */
    @Override
    public void run() {
        if (shard.now() - dueAt <= PeerMonitor.TICK_NANOS || !isPastHalfTime()) {
            check();
            return;
        }
        Lane.Timer fired = timer;
        shard.execute(() -> {
            if (timer == fired) {
                check();
            }
        });
    }

    private void check() {
        boolean isFailover = get.elapsedNanos() >= (failovers + 1L) * failoverNanos();
        failovers += isFailover ? 1 : 0;
        boolean isHedged = get.onResponsesLate(isFailover, isPastHalfTime());
        if (timer != null) {
            schedule(isHedged ? 0 : PeerMonitor.recheckNanos(get.elapsedNanos(), failoverNanos()));
        }
    }

    /** Takes a hedge from the budget of one of the nodes that the get awaits. Under load this runs often, so it uses no stream. */
    boolean tryHedge(List<NodeId> nodes) {
        for (int i = 0; i < nodes.size(); i++) {
            if (get.awaits(nodes.get(i)) && shard.peers().monitor().tryHedge(nodes.get(i))) {
                hedges++;
                return true;
            }
        }
        return false;
    }

    /** Returns true if the get may {@linkplain #tryHedge try} a hedge before it fails over. */
    boolean allowsHedge() {
        return hedges < MAX_HEDGES && !shard.requests().isBusy();
    }

    @Override
    public void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
