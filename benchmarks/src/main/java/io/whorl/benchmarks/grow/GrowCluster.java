package io.whorl.benchmarks.grow;

import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.benchmarks.embedded.BenchmarkCluster;
import io.whorl.benchmarks.process.ResourceUsage;
import io.whorl.benchmarks.sidebyside.EngineFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The node processes of the suite. Closing the cluster ends them and deletes their files. */
final class GrowCluster implements AutoCloseable {
    static final int FIRST_NODES = 3;

    private static final long QUIET_MILLIS = 1_000;
    private static final int MAX_QUIET_CHECKS = 60;

    private final GrowOptions options;
    private final List<String> contactPoints;
    private final Path directory;
    private final List<GrowNode> nodes = new ArrayList<>();
    private int createdNodes;

    /** Creates an empty directory for the nodes at the given addresses, and does not start them. */
    GrowCluster(List<String> addresses, GrowOptions options) throws IOException {
        this.options = options;
        this.contactPoints = List.copyOf(addresses);
        this.directory = Files.createTempDirectory(Files.createDirectories(options.output()), "nodes");
        addresses.forEach(this::create);
    }

    private GrowNode create(String address) {
        String name = "node-" + ++createdNodes;
        GrowNode node = new GrowNode(name, address, directory.resolve(name), options);
        nodes.add(node);
        return node;
    }

    /** Returns the parent of the nodes' directories. */
    Path directory() {
        return directory;
    }

    GrowNode oldest() {
        return nodes.get(0);
    }

    GrowNode newest() {
        return nodes.get(nodes.size() - 1);
    }

    /** Starts all nodes, and waits until the cluster is stable. */
    void start() throws IOException {
        for (GrowNode node : nodes) {
            node.start(addresses(), Optional.empty());
        }
        for (GrowNode node : nodes) {
            node.awaitMember();
        }
        awaitStable();
    }

    /** Closes all nodes, and keeps their files. */
    void stop() throws IOException {
        for (GrowNode node : nodes) {
            node.stop();
        }
    }

    private List<String> addresses() {
        return nodes.stream().map(GrowNode::address).toList();
    }

    WhorlClient connect() {
        return Whorl.builder()
                .clusterName(BenchmarkCluster.NAME)
                .contactPoints(contactPoints.toArray(String[]::new))
                .requestTimeout(Duration.ofMinutes(1))
                .connect();
    }

    /** Starts a new node, and waits until it is a member. */
    GrowNode add(Optional<String> replacedId) throws IOException {
        List<String> members = addresses();
        GrowNode node = create(BenchmarkCluster.freeAddresses(1).get(0));
        node.start(members, replacedId);
        node.awaitMember();
        return node;
    }

    /** Starts a node that was stopped, and waits until it has opened its files. */
    void restart(GrowNode node) throws IOException {
        node.start(addresses(), Optional.empty());
        node.awaitMember();
    }

    /** Ends the process of a node that has left or is lost, and deletes its files. */
    void discard(GrowNode node) throws IOException {
        node.exit();
        nodes.remove(node);
        EngineFiles.delete(node.directory());
    }

    /** Waits until no data is left to move, to repair or to drop. */
    void awaitStable() throws IOException {
        oldest().awaitRest();
        oldest().awaitReplicas();
    }

    /** Waits for a second without compactions, for at most a minute, so that a phase pays for those that it caused. */
    void awaitCompactions() throws IOException, InterruptedException {
        long previousMillis = -1;
        for (int check = 0; check < MAX_QUIET_CHECKS; check++) {
            long millis = usage().values().stream()
                    .mapToLong(ResourceUsage::compactionMillis)
                    .sum();
            if (millis == previousMillis) {
                return;
            }
            previousMillis = millis;
            Thread.sleep(QUIET_MILLIS);
        }
    }

    /** Returns what the process of each running node has used, by the node's name. */
    Map<String, ResourceUsage> usage() throws IOException {
        return usageSince(Map.of());
    }

    /** Returns what the running nodes have used since an earlier {@link #usage}. */
    Map<String, ResourceUsage> usageSince(Map<String, ResourceUsage> earlier) throws IOException {
        Map<String, ResourceUsage> usage = new LinkedHashMap<>();
        for (GrowNode node : nodes) {
            if (node.isRunning()) {
                usage.put(node.name(), node.usage().since(earlier.getOrDefault(node.name(), ResourceUsage.NONE)));
            }
        }
        return usage;
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(GrowNode::exit);
        EngineFiles.delete(directory);
    }
}
