package io.whorl.core.membership;

import io.whorl.core.message.ClusterMessage;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Disseminates the newest cluster state. In a small cluster, the node that decided the state sends it to all members.
 * In a large cluster, it sends the state to the voters, to a few random members, and to the first member, which is the
 * root of a tree. Every member derives the same tree from the order of the members, and forwards the state to its
 * children, or to their children if a child is unreachable. Every message carries its sender's epoch, so a node that
 * was missed notices that and fetches the state. Runs on the cluster lane.
 */
final class StateDisseminator {
    /** Up to this many members, one node sends the state to all others. */
    private static final int MAX_BROADCAST_MEMBERS = 32;

    /**
     * The number of random members that also receive the state, in case an inner node of the tree is down but not yet
     * detected.
     */
    private static final int RANDOM_RECIPIENTS = 8;

    /**
     * The number of children of each member in the tree. With a thousand members, the tree is at most four levels deep.
     */
    private static final int FAN_OUT = 8;

    private final MembershipContext context;
    private final KnownClusterState currentState;
    private final RandomSource random;
    private final NodeId self;
    private final long fetchTimeoutNanos;
    private final Map<NodeId, Long> fetching = new TreeMap<>();

    StateDisseminator(
            MembershipContext context,
            KnownClusterState currentState,
            RandomSource random,
            NodeId self,
            long fetchTimeoutNanos) {
        this.context = context;
        this.currentState = currentState;
        this.random = random;
        this.self = self;
        this.fetchTimeoutNanos = fetchTimeoutNanos;
    }

    /**
     * Disseminates a state that this node has just learned. The node that decided the state is the first to know it.
     */
    void onStateKnown(ClusterState state, boolean decidedHere) {
        List<NodeId> others = new ArrayList<>(state.members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(self))
                .toList());
        fetching.keySet().retainAll(others);
        if (others.size() < MAX_BROADCAST_MEMBERS) {
            if (decidedHere) {
                others.forEach(this::sendState);
            }
            return;
        }
        List<NodeId> tree = state.members().stream().map(Member::id).toList();
        if (decidedHere) {
            state.voters().stream().filter(others::remove).forEach(this::sendState);
            for (int i = 0; i < RANDOM_RECIPIENTS; i++) {
                sendState(others.remove(random.nextInt(others.size())));
            }
            sendToSubtree(tree, 0);
        }
        sendToChildren(tree, tree.indexOf(self));
    }

    /** Sends the state to the member at a position of the tree, or to its children if the member is unreachable. */
    private void sendToSubtree(List<NodeId> tree, int position) {
        NodeId member = tree.get(position);
        if (!member.equals(self) && !sendState(member)) {
            sendToChildren(tree, position);
        }
    }

    private void sendToChildren(List<NodeId> tree, int position) {
        int firstChild = FAN_OUT * position + 1;
        for (int child = firstChild; child < Math.min(firstChild + FAN_OUT, tree.size()); child++) {
            sendToSubtree(tree, child);
        }
    }

    /** Handles the epoch that a message from another node carried, which is 0 if that node has no state. */
    void onPeerEpoch(NodeId node, long epoch) {
        ClusterState known = currentState.known();
        if (known != null && epoch > currentState.storedEpoch()) {
            fetch(node);
        } else if (known != null && epoch != 0 && epoch < known.epoch()) {
            sendState(node);
        }
    }

    /** Records that a state has arrived from the node. */
    void onStateReceived(NodeId sender) {
        fetching.remove(sender);
    }

    /** Requests a node's newer state. At most one request per node is in flight; it is repeated after a timeout. */
    void fetch(NodeId node) {
        long now = context.now();
        Long since = fetching.get(node);
        boolean waiting = since != null && now - since < fetchTimeoutNanos;
        if (!waiting && context.send(node, new ClusterMessage.FetchState())) {
            fetching.put(node, now);
        }
    }

    private boolean sendState(NodeId node) {
        return context.send(node, currentState.message());
    }
}
