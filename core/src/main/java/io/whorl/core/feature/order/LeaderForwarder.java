package io.whorl.core.feature.order;

import io.whorl.core.coordinate.PeerHealth;
import io.whorl.core.coordinate.PeerHealth.Stake;
import io.whorl.core.coordinate.PeerNetwork;
import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.WriteResult;
import io.whorl.core.coordinate.write.ForwardedWrite;
import io.whorl.core.coordinate.write.WriteForwarder;
import io.whorl.core.message.value.Callback;
import io.whorl.core.ring.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Forwards a write that must be ordered. All such writes of a key go to the first of its {@linkplain PeerHealth#leaders
 * leaders}, even if this node is another replica node. If that node is overloaded, they wait for it, because another node
 * would first have to claim the role from it. A node that is closing coordinates them only if no other node will.
 */
final class LeaderForwarder extends WriteForwarder {
    private final CoordinatorRoles roles;

    LeaderForwarder(
            UpdateOrder order,
            RequestParameters params,
            ForwardedWrite write,
            Callback<WriteResult> callback,
            Runnable restart,
            Runnable coordinateHere) {
        super(order.shard(), params, write, callback, restart, coordinateHere);
        this.roles = order.roles();
    }

    @Override
    protected void chooseCandidates(boolean includesSelf) {
        List<NodeId> remaining = new ArrayList<>(params.keySlots(shard).updateCoordinators());
        if (!includesSelf || roles.isResigning()) {
            remaining.remove(shard.self());
        }
        while (!remaining.isEmpty() && candidates.addAll(shard.peers().leaders(remaining))) {
            remaining.removeAll(candidates);
        }
        if (includesSelf && roles.isResigning()) {
            candidates.add(shard.self());
        }
    }

    /** All senders must agree on the order, so the delays that this node has measured do not change it. */
    @Override
    protected void sortCandidates() {}

    /** On a fallback node, the write would be concurrent with those of a node that is only paused. */
    @Override
    protected boolean maySkip(NodeId node) {
        return shard.peers().mayPassOver(node, Stake.ORDER);
    }

    @Override
    protected boolean acceptsAnyCoordinator() {
        return false;
    }

    @Override
    public void onChecked(NodeId node, boolean responded) {
        super.onChecked(node, responded || keepsPlaceWhileSlow(node));
    }

    /**
     * A node of an older release neither claims nor grants the role of coordinator. While a replica is on such a node, passing
     * over a node that is only slow could give the key two coordinators.
     */
    private boolean keepsPlaceWhileSlow(NodeId node) {
        PeerNetwork peers = shard.peers();
        return shard.isReachable(node)
                && !peers.mayPassOver(node, Stake.RESPONSE)
                && candidates.stream()
                        .anyMatch(other -> !other.equals(shard.self())
                                && peers.isConnected(other)
                                && !peers.supportsWriteOrder(other));
    }

    /** A closing node must not coordinate an update while another node can, because that node would pass over it. */
    @Override
    protected void onRejectedByRunningNode() {
        if (roles.isResigning()) {
            candidates.remove(shard.self());
        }
    }
}
