package io.whorl.examples.elastic;

import io.whorl.Whorl;
import io.whorl.WhorlBuilder;
import io.whorl.api.Liveness;
import io.whorl.api.MemberStatus;
import io.whorl.api.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Starts and stops the nodes of the cluster. All nodes run in this process, except the one that is killed. Nodes are
 * numbered from 1 in start order.
 */
final class ElasticCluster implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final long POLL_INTERVAL_MILLIS = 50;

    private final Path directory;
    private final int partitions;
    private final Duration requestTimeout;
    private final TreeMap<Integer, Whorl> nodes = new TreeMap<>();
    private LostNodeProcess child;
    private int childNumber;
    private int lastNodeNumber;

    ElasticCluster(Path directory, int partitions, Duration requestTimeout) {
        this.directory = directory;
        this.partitions = partitions;
        this.requestTimeout = requestTimeout;
    }

    /** Returns a builder for a node that stores its data under {@code directory}. */
    static WhorlBuilder builder(int number, Path directory, int partitions, List<String> contactPoints) {
        return Whorl.builder()
                .clusterName("elastic")
                .listen(HOST, 0)
                .contactPoints(contactPoints.toArray(String[]::new))
                .foundingNodes(1)
                .partitions(partitions)
                .dataDirectory(directory.resolve("node-" + number));
    }

    private List<String> contactPoints() {
        return nodes.values().stream().map(Whorl::address).toList();
    }

    /** Starts another node. The first node bootstraps the cluster, and later nodes join it. */
    Whorl addNode() {
        return startNode(++lastNodeNumber, builder(lastNodeNumber, directory, partitions, contactPoints()));
    }

    /** Starts another node as the replacement for a lost node. */
    Whorl replace(String lostNodeId) {
        return startNode(
                ++lastNodeNumber,
                builder(lastNodeNumber, directory, partitions, contactPoints()).replaces(lostNodeId));
    }

    private Whorl startNode(int number, WhorlBuilder builder) {
        Whorl node = builder.requestTimeout(requestTimeout).start();
        nodes.put(number, node);
        return node;
    }

    /** Starts another node in a child process. */
    void addNodeInChildProcess() throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of(String.valueOf(++lastNodeNumber), directory.toString(), String.valueOf(partitions)));
        arguments.addAll(contactPoints());
        child = LostNodeProcess.start(arguments);
        childNumber = lastNodeNumber;
    }

    /** Kills the child process and deletes its node's data. Returns the ID of the lost node. */
    String destroyChildNode() throws IOException {
        child.kill();
        ScratchDirectory.delete(directory.resolve("node-" + childNumber));
        return child.nodeId();
    }

    /** Makes a node leave the cluster, and waits until it has left. */
    void leave(int number) {
        nodes.remove(number).leave();
    }

    Whorl first() {
        return nodes.firstEntry().getValue();
    }

    List<Whorl> nodes() {
        return List.copyOf(nodes.values());
    }

    /** Returns the bytes of records that the nodes in this process have received through slot moves and repair. */
    long repairBytes() {
        return nodes.values().stream()
                .mapToLong(node -> node.metrics().value("counter.repair_bytes").orElse(0))
                .sum();
    }

    /** Waits until the first node reports the given number of members and no slot is moving. */
    void awaitStable(int members) throws InterruptedException {
        NodeStatus status = first().status();
        while (status.members().size() != members || !status.isAtRest()) {
            Thread.sleep(POLL_INTERVAL_MILLIS);
            status = first().status();
        }
    }

    /** Waits until the first node has marked the member as dead. */
    void awaitDeath(String nodeId) throws InterruptedException {
        Optional<MemberStatus> member = first().status().member(nodeId);
        while (member.filter(status -> status.liveness() == Liveness.DEAD).isEmpty()) {
            Thread.sleep(POLL_INTERVAL_MILLIS);
            member = first().status().member(nodeId);
        }
    }

    @Override
    public void close() {
        nodes.values().forEach(Whorl::close);
        if (child != null) {
            child.close();
        }
    }
}
