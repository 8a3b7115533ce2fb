package io.whorl.core.node.cluster;

import io.whorl.core.node.runtime.ConnectionTable;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices the mistakes of a deployment that only an operator can correct, for the node's status: a second cluster, and
 * instances that are replaced without leaving. Callable on any thread.
 */
public final class MembershipProblems {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipProblems.class);

    /** For how long a handshake with a second cluster is reported. A rejected node dials several times within this time. */
    private static final long REPORT_NANOS = 15_000_000_000L;

    private final NodeContext context;
    private final ConnectionTable connections;

    /** The members that were closed when another node joined, and have not connected since. */
    private final Set<NodeId> leftBehind = new ConcurrentSkipListSet<>();

    private volatile Optional<SecondCluster> secondCluster = Optional.empty();

    private record SecondCluster(String reason, long metAt) {}

    MembershipProblems(NodeContext context, ConnectionTable connections) {
        this.context = context;
        this.connections = connections;
    }

    /** Records a handshake with a node of another cluster that has the same name. The transport logs it. */
    public void onSecondCluster(String reason) {
        secondCluster = Optional.of(new SecondCluster(reason, context.now()));
    }

    public void onConnected(NodeId node) {
        leftBehind.remove(node);
    }

    void onStateChanged(ClusterState previous, ClusterState newer) {
        List<NodeId> members = newer.unremovedIds();
        leftBehind.removeIf(node -> !members.contains(node));
        boolean hasGrown = newer.removed().equals(previous.removed())
                && members.stream().anyMatch(node -> previous.member(node).isEmpty());
        if (hasGrown
                && leftBehind.addAll(members.stream().filter(this::hasClosed).toList())) {
            describeLeftBehind().ifPresent(problem -> LOG.warn("Node {}: {}", context.describe(context.id()), problem));
        }
    }

    /** Describes the current problems, each with its remedy. */
    public List<String> current() {
        List<String> problems = new ArrayList<>();
        secondCluster
                .filter(second -> context.now() - second.metAt() < REPORT_NANOS)
                .ifPresent(second -> problems.add("a second cluster is running: " + second.reason()));
        describeLeftBehind().ifPresent(problems::add);
        return problems;
    }

    private Optional<String> describeLeftBehind() {
        List<String> closed = leftBehind.stream()
                .filter(this::hasClosed)
                .map(context::describe)
                .toList();
        if (closed.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("new nodes have joined while these members are closed: " + closed
                + ". They keep their replicas and votes, so start or remove them."
                + " If deployments replace the instances, set the option ephemeral on all of them");
    }

    private boolean hasClosed(NodeId node) {
        return connections.hasClosed(node) && !connections.isEphemeral(node);
    }
}
