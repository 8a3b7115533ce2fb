package io.whorl.core.coordinate;

import io.whorl.core.bugs.PlantedBug;
import io.whorl.core.bugs.PlantedBugs;
import io.whorl.core.liveness.PeerMonitor;
import io.whorl.core.message.Failure.FailureType;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that a peer still responds before a write is forwarded to it. Confined to one lane.
 *
 * <p>A forward that gets no response cannot be retried, so a forward into a network partition is a failed write. The
 * failure detector needs several seconds to suspect every node on the other side. A check closes that gap. It is a read
 * without values, which has no effect, and any response counts, including a rejection. Only peers that are overdue, are suspected
 * or have sent nothing for a while are checked, so a busy, healthy cluster sends no checks.
 *
 * <p>All writes of the lane share one check per peer, and resume in the order in which they began to wait.
 */
public final class ReachabilityChecks {

    /** How long a peer has to respond, unless it counts as silent before that. */
    public static final long TIMEOUT_NANOS = 1_000_000_000L;

    /**
     * A write needs time for this many round trips to afford a check: the check, the forward, the replication, and one
     * to spare.
     */
    private static final int MIN_ROUND_TRIPS = 4;

    /** Receives the result of a check. */
    public interface CheckListener {
        void onChecked(NodeId peer, boolean responded);

        /** Called periodically while the check is in flight. Another node may have become the better choice. */
        void onStillUnchecked();
    }

    private record TracedListener(Lane.Trace trace, CheckListener listener) implements CheckListener {
        @Override
        public void onChecked(NodeId peer, boolean responded) {
            trace.run(() -> listener.onChecked(peer, responded));
        }

        @Override
        public void onStillUnchecked() {
            trace.run(listener::onStillUnchecked);
        }
    }

    private final ShardContext shard;

    private final Map<NodeId, PeerCheck> inFlight = new TreeMap<>();

    ReachabilityChecks(ShardContext shard) {
        this.shard = shard;
    }

    /**
     * Starts a check of the peer if the write needs one, or joins the check in flight.
     *
     * @return true if the listener will be called, which is never from within this method
     */
    public boolean beginIfNeeded(NodeId peer, RequestParameters params, CheckListener listener) {
        PeerCheck check = inFlight.get(peer);
        if (check == null) {
            if (!isNeeded(peer, params)) {
                return false;
            }
            check = new PeerCheck(peer);
            if (!check.send(params)) {
                return false;
            }
            inFlight.put(peer, check);
        }
        check.listeners.add(new TracedListener(shard.lane().trace(), listener));
        return true;
    }

    private boolean isNeeded(NodeId peer, RequestParameters params) {
        PlantedBugs bugs = shard.bugs();
        if (bugs.has(PlantedBug.FORWARDED_UNCHECKED)) {
            return false;
        }
        return shard.peers().isUncertain(peer)
                && MIN_ROUND_TRIPS * shard.peers().roundTripNanos(peer) < params.remainingNanos(shard);
    }

    private final class PeerCheck implements InFlightRequest {
        private final NodeId peer;
        private final List<CheckListener> listeners = new ArrayList<>();
        private long number;
        private Lane.Timer timer;

        PeerCheck(NodeId peer) {
            this.peer = peer;
        }

        boolean send(RequestParameters params) {
            number = shard.requests().add(this);
            ReplicaMessage read = new ReplicaMessage.Read(
                    number,
                    params.replicaId(),
                    params.bucket().fingerprint(),
                    params.key(),
                    false,
                    false,
                    TIMEOUT_NANOS);
            if (shard.send(peer, read) != SendResult.SENT) {
                shard.requests().remove(number);
                return false;
            }
            await(TIMEOUT_NANOS);
            return true;
        }

        private void await(long remainingNanos) {
            timer = shard.schedule(PeerMonitor.TICK_NANOS, () -> {
                if (remainingNanos > PeerMonitor.TICK_NANOS
                        && !shard.peers().monitor().isSilent(peer)) {
                    await(remainingNanos - PeerMonitor.TICK_NANOS);
                    List.copyOf(listeners).forEach(CheckListener::onStillUnchecked);
                } else {
                    shard.peers().onTimeout(peer);
                    finish(false);
                }
            });
        }

        private void finish(boolean responded) {
            if (remove()) {
                listeners.forEach(listener -> listener.onChecked(peer, responded));
            }
        }

        private boolean remove() {
            timer.cancel();
            shard.requests().remove(number);
            return inFlight.remove(peer, this);
        }

        @Override
        public void onResponse(NodeId from, ReplicaMessage response) {
            if (from.equals(peer)) {
                finish(true);
            }
        }

        @Override
        public void onDisconnected(NodeId node) {
            if (node.equals(peer)) {
                finish(false);
            }
        }

        @Override
        public boolean awaits(NodeId node) {
            return false;
        }

        @Override
        public void onStateChanged(ClusterState state) {
            // Whether a peer responds does not depend on the slots.
        }

        @Override
        public void abort(FailureType kind, String detail) {
            // The lane aborts the waiting writes itself.
            remove();
        }
    }
}
