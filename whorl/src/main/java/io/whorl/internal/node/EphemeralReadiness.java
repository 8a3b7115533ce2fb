package io.whorl.internal.node;

import io.whorl.core.node.NodeMonitor;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Lane;
import io.whorl.internal.admin.RollingRestart;
import io.whorl.internal.admin.SafeStopCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the readiness of an ephemeral node until another node may stop, because a platform stops an old instance as soon as a
 * new one is ready. Runs on the cluster lane.
 *
 * <p>A new member never gives up: its readiness would let a deployment discard the instances that have the data. A member that
 * has restarted with its directory replaces no instance, so it does not wait for members that are down.
 */
final class EphemeralReadiness {
    private static final Logger LOG = LoggerFactory.getLogger(EphemeralReadiness.class);

    private static final long POLL_NANOS = 250_000_000L;

    private final NodeMonitor node;
    private final RollingRestart rollingRestart;
    private final Lane lane;
    private final long maxStallNanos;

    /** Null until the start. */
    private volatile SafeStopCheck check;

    private volatile long progressAt;
    private long epoch;

    /** @param maxStallNanos how long a restarted member waits without progress, even if all members respond */
    EphemeralReadiness(NodeMonitor node, RollingRestart rollingRestart, Lane lane, long maxStallNanos) {
        this.maxStallNanos = maxStallNanos;
        this.node = node;
        this.rollingRestart = rollingRestart;
        this.lane = lane;
    }

    /** @param ready run once, unless the node stops first */
    void start(Runnable ready) {
        progressAt = lane.nanoTime();
        check = rollingRestart.startCheck();
        check.done().thenRun(ready);
        poll(ready);
    }

    /** Returns for how long the wait has made no progress. Callable on any thread. */
    long stalledNanos() {
        return check == null ? 0 : lane.nanoTime() - progressAt;
    }

    /** See {@link SafeStopCheck#reason}. Callable on any thread, after the start. */
    String obstacle() {
        return check.reason();
    }

    private void poll(Runnable ready) {
        if (check.done().isDone()) {
            return;
        }
        ClusterState state = node.state().orElseThrow();
        // With much data or little bandwidth, a single wave of moves can take longer than any timeout.
        boolean isCopying = !state.layout().moves().isEmpty() && node.areAllMembersReachable(state);
        if (state.epoch() != epoch || (isCopying && !node.hasRestarted())) {
            epoch = state.epoch();
            progressAt = lane.nanoTime();
        }
        boolean isStuck = stalledNanos() >= maxStallNanos
                || (stalledNanos() >= RebuildMonitor.STALL_TIMEOUT_NANOS && !node.areAllMembersReachable(state));
        if (isStuck && node.hasRestarted()) {
            LOG.warn("node {} is ready, but no other node should be stopped yet, since {}", node.id(), obstacle());
            check.cancel();
            ready.run();
        } else {
            lane.schedule(POLL_NANOS, () -> poll(ready));
        }
    }
}
