package io.whorl.core.node.cluster;

import io.whorl.core.node.runtime.ConnectionTable;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds the nodes that are neither members nor connected, so that the parts of this node can drop what they know about them.
 * That includes nodes that have connected but never joined. Confined to the cluster lane.
 */
final class FormerPeers {
    /** A node must be absent in two consecutive checks. By then, no request or message of it is in flight. */
    private static final long CHECK_INTERVAL_NANOS = 300_000_000_000L;

    private final NodeContext context;
    private final ConnectionTable connections;
    private final Consumer<NodeId> forget;
    private final Set<NodeId> known = new TreeSet<>();
    private Set<NodeId> absent = new TreeSet<>();

    FormerPeers(NodeContext context, ConnectionTable connections, Consumer<NodeId> forget) {
        this.context = context;
        this.connections = connections;
        this.forget = forget;
    }

    void onStateChanged(ClusterState state) {
        if (known.isEmpty()) {
            scheduleCheck();
        }
        state.members().forEach(member -> known.add(member.id()));
    }

    private void scheduleCheck() {
        context.guardedLane().schedule(CHECK_INTERVAL_NANOS, this::check);
    }

    private void check() {
        ClusterState state = context.newestState();
        known.addAll(connections.acceptedNodes());
        Set<NodeId> absentBefore = absent;
        absent = new TreeSet<>();
        for (NodeId node : List.copyOf(known)) {
            if (state.member(node).isPresent() || connections.incarnation(node).isPresent()) {
                continue;
            }
            if (absentBefore.contains(node)) {
                known.remove(node);
                forget.accept(node);
            } else {
                absent.add(node);
            }
        }
        if (!context.hasEnded()) {
            scheduleCheck();
        }
    }
}
