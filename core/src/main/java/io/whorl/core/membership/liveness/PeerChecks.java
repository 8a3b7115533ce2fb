package io.whorl.core.membership.liveness;

import io.whorl.core.membership.liveness.PeerMonitor.PeerCheckResult;
import io.whorl.core.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The calls of {@link PeerMonitor#check} that wait for a probe. Confined to the monitor's lane. */
final class PeerChecks {
    private final List<PendingCheck> pending = new ArrayList<>();

    private static final class PendingCheck {
        final NodeId peer;
        final Consumer<PeerCheckResult> listener;
        long waitedNanos;

        PendingCheck(NodeId peer, Consumer<PeerCheckResult> listener) {
            this.peer = peer;
            this.listener = listener;
        }
    }

    void add(NodeId peer, Consumer<PeerCheckResult> listener) {
        pending.add(new PendingCheck(peer, listener));
    }

    void onAnswered(NodeId peer) {
        for (PendingCheck check : List.copyOf(pending)) {
            if (check.peer.equals(peer)) {
                report(check, PeerCheckResult.ANSWERED);
            }
        }
    }

    /** Lets a tick pass, and returns true if a check is still pending. */
    boolean advance(Map<NodeId, WatchedPeer> peers, long ranNanos) {
        for (PendingCheck check : List.copyOf(pending)) {
            WatchedPeer peer = peers.get(check.peer);
            // Even a silent peer gets one whole tick, because it may be back.
            boolean hasFailed = peer == null
                    || !peer.isProbed()
                    || (peer.isSilent() && check.waitedNanos > 0)
                    || check.waitedNanos >= PeerMonitor.MAX_CHECK_NANOS;
            check.waitedNanos += ranNanos;
            report(check, hasFailed ? PeerCheckResult.UNANSWERED : PeerCheckResult.PENDING);
        }
        return !pending.isEmpty();
    }

    private void report(PendingCheck check, PeerCheckResult result) {
        if (result != PeerCheckResult.PENDING) {
            pending.remove(check);
        }
        check.listener.accept(result);
    }
}
