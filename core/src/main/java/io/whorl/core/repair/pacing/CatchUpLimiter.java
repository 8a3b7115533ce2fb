package io.whorl.core.repair.pacing;

import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Limits the large transfers to a lane, which are streams and the pulls of replicas that are far behind. A few may run in
 * total, and fewer per peer, so that their responses do not queue up in front of callers' requests. Only one may run per
 * replica, because a second source would send the same records.
 *
 * <p>Permits are granted in the order of the requests, so a peer that never delivers cannot keep a replica from the
 * others.
 */
public final class CatchUpLimiter {
    private static final int MAX_TRANSFERS = 4;
    private static final int MAX_TRANSFERS_PER_PEER = 2;

    private final Executor lane;
    private final Map<ReplicaId, NodeId> running = new TreeMap<>();
    private final Map<Transfer, Runnable> waiting = new LinkedHashMap<>();

    private record Transfer(ReplicaId replica, NodeId peer) {}

    public CatchUpLimiter(Executor lane) {
        this.lane = lane;
    }

    /**
     * Acquires a permit. Returns true if it was granted, or this transfer already has one.
     *
     * @param onGranted runs on the lane when a permit that was not available has been granted; it must use the permit or
     *     release it
     */
    public boolean tryAcquire(ReplicaId replica, NodeId peer, Runnable onGranted) {
        Transfer transfer = new Transfer(replica, peer);
        if (peer.equals(running.get(replica)) || tryStart(transfer)) {
            return true;
        }
        waiting.put(transfer, onGranted);
        return false;
    }

    private boolean tryStart(Transfer transfer) {
        boolean available = running.size() < MAX_TRANSFERS
                && !running.containsKey(transfer.replica)
                && running.values().stream().filter(transfer.peer::equals).count() < MAX_TRANSFERS_PER_PEER;
        if (available) {
            running.put(transfer.replica, transfer.peer);
        }
        return available;
    }

    /** Releases the transfer's permit, if it has one, and grants what has become available. */
    public void release(ReplicaId replica, NodeId peer) {
        if (!running.remove(replica, peer)) {
            return;
        }
        Iterator<Map.Entry<Transfer, Runnable>> waiters = waiting.entrySet().iterator();
        while (running.size() < MAX_TRANSFERS && waiters.hasNext()) {
            Map.Entry<Transfer, Runnable> waiter = waiters.next();
            if (tryStart(waiter.getKey())) {
                lane.execute(waiter.getValue());
                waiters.remove();
            }
        }
    }
}
