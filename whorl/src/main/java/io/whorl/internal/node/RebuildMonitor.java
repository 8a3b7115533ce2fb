package io.whorl.internal.node;

import io.whorl.core.congestion.Backoff;
import io.whorl.core.node.NodeMonitor;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.ring.state.Departures;
import io.whorl.core.ring.state.RebalanceProgress;
import io.whorl.core.spi.Lane;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the readiness of a node that replaces a lost member until it has rebuilt its replicas from the other members.
 * Otherwise a rolling restart that waits only for readiness would lose in-memory data. A node without a data directory waits
 * for the rebuilds of the other members too, because those may have taken over the slots of its predecessor. If it was
 * admitted while that predecessor was still closing, it first waits until the members have removed that one.
 *
 * <p>Every node also waits here until its replicas are open. The node serves requests in the meantime. If the start
 * timeout expires, or the rebuild stalls while a member is down, the node logs a warning and becomes ready anyway.
 */
final class RebuildMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(RebuildMonitor.class);
    private static final Backoff POLL_BACKOFF = Backoff.ofMillis(10, 250);
    /**
     * How long to wait without progress while a member other than a predecessor is unreachable. If the rebuild needs that
     * member, it could stall for days.
     */
    static final long STALL_TIMEOUT_NANOS = 5_000_000_000L;

    private final NodeMonitor node;
    private final Lane lane;
    private final long deadline;

    private final Runnable done;
    private final Departures predecessors;
    private long checkedEpoch = -1;
    private int slotsLeft = Integer.MAX_VALUE;
    private long progressAt;
    private boolean logged;

    /**
     * @param lane the cluster lane, on which the monitor is created, polls, and calls {@code done} once
     * @param timeout the maximum time to wait, from now
     */
    RebuildMonitor(NodeMonitor node, Lane lane, Duration timeout, Runnable done) {
        this.node = node;
        this.lane = lane;
        this.deadline = lane.nanoTime() + timeout.toNanos();
        this.done = done;
        this.predecessors = node.isPersistent() ? Departures.NONE : node.departures();
    }

    /**
     * Waits until every lane has opened its replicas, and then polls until the rebuild is complete or the monitor gives
     * up. Opening takes a while with many buckets, and would otherwise delay the first requests.
     *
     * @param lanes the number of data lanes
     */
    void start(int lanes) {
        AtomicBoolean started = new AtomicBoolean();
        AtomicInteger opening = new AtomicInteger(lanes);
        Runnable startPolling = () -> {
            if (started.compareAndSet(false, true)) {
                poll(POLL_BACKOFF.minNanos());
            }
        };
        Lane.Timer timeoutTimer = lane.schedule(Math.max(1, deadline - lane.nanoTime()), startPolling);
        node.collectStatus(status -> {
            if (opening.decrementAndGet() == 0) {
                timeoutTimer.cancel();
                lane.execute(startPolling);
            }
        });
    }

    private void poll(long delayNanos) {
        long now = lane.nanoTime();
        ClusterState state = node.state().orElseThrow();
        if (state.epoch() != checkedEpoch) {
            checkedEpoch = state.epoch();
            int before = slotsLeft;
            slotsLeft =
                    RebalanceProgress.slotsToRebuild(state, target -> !node.isPersistent() || target.equals(node.id()));
            progressAt = slotsLeft < before || before == 0 ? now : progressAt;
        }
        boolean awaitsRemoval = state.unremovedIds().stream().anyMatch(predecessors::contains);
        if (awaitsRemoval && node.departures().closing().stream().anyMatch(predecessors::contains)) {
            progressAt = now;
        }
        if (slotsLeft == 0 && !awaitsRemoval) {
            if (logged) {
                LOG.info("node {} has rebuilt its share of the data", node.id());
            }
            done.run();
            return;
        }
        if (!logged && slotsLeft > 0) {
            logged = true;
            LOG.info(
                    "node {} replaces a lost node and has no data yet: it serves requests, and will be ready once it"
                            + " has rebuilt its {} slots from the other members",
                    node.id(),
                    slotsLeft);
        }
        // A large slot or a slow agreement takes long, and a moment's outage must not end the wait for it.
        if (state.unremovedIds().stream()
                .allMatch(member -> node.isReachable(member) || predecessors.contains(member))) {
            progressAt = now;
        }
        boolean stuck = now - progressAt >= STALL_TIMEOUT_NANOS;
        if (stuck || now - deadline >= 0) {
            LOG.warn(
                    "node {} is ready without its share of the data: {} slots are left to rebuild{}. Do not stop"
                            + " another node until they are rebuilt, or their in-memory data is lost",
                    node.id(),
                    slotsLeft,
                    stuck ? ", and a member that may be needed does not respond" : "");
            done.run();
            return;
        }
        lane.schedule(delayNanos, () -> poll(POLL_BACKOFF.nextDelay(delayNanos)));
    }
}
