package io.whorl.disks;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.NodeStatus;
import io.whorl.api.StartFailedException;
import io.whorl.api.WhorlException;
import io.whorl.api.WriteOptions;
import io.whorl.core.config.Config;
import io.whorl.core.config.NodeOptions;
import io.whorl.core.message.Message;
import io.whorl.core.ring.Address;
import io.whorl.core.spi.SkippedTime;
import io.whorl.internal.HostOptions;
import io.whorl.internal.NodeMemory;
import io.whorl.internal.host.NodeEnvironment;
import io.whorl.internal.host.NodeResources;
import io.whorl.internal.node.EmbeddedNode;
import io.whorl.support.ReservedPorts;
import io.whorl.support.Waits;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** Nodes with RocksDB and TCP in one process, each with a volume of its own, and a supervisor that restarts them. */
final class DiskCluster implements AutoCloseable, SkippedTime {
    static final int FOUNDERS = 3;

    /** One node may join later. */
    static final int MAX_NODES = FOUNDERS + 1;

    /** For a write that only one node may store, and that is not repeated. */
    static final WriteOptions ONE_COPY = WriteOptions.quorum(1).timeout(Waits.LIMIT);

    private final Path root;
    private final ReservedPorts ports = new ReservedPorts(MAX_NODES);
    private final Map<Integer, EmbeddedNode> nodes = new ConcurrentSkipListMap<>();
    private final Set<Integer> supervised = new ConcurrentSkipListSet<>();
    private final List<String> stops = new CopyOnWriteArrayList<>();
    private volatile long skippedMillis;

    DiskCluster(Path root) {
        this.root = root;
    }

    void bootstrap() {
        IntStream.range(0, FOUNDERS).forEach(this::start);
        awaitHealthy();
    }

    static Path volume(Path root, int node) {
        return root.resolve("volume-" + node);
    }

    Path directory(int node) {
        return volume(root, node).resolve("data");
    }

    EmbeddedNode node(int node) {
        return nodes.get(node);
    }

    Collection<EmbeddedNode> nodes() {
        return nodes.values();
    }

    /** Returns why nodes have stopped themselves or failed to start. */
    List<String> stops() {
        return stops.stream().distinct().limit(10).toList();
    }

    void start(int node) {
        supervised.add(node);
        supervise();
    }

    /** Starts a node that sends only the messages which pass a filter, until it stops. */
    void start(int node, Predicate<Message> filter) {
        supervised.add(node);
        nodes.put(node, EmbeddedNode.open(config(node), (config, threads, failures) -> {
            NodeResources real = NodeEnvironment.production().open(config, threads, failures);
            return new NodeResources(
                    real.lanes(),
                    real.transport().map(transport -> new FilteringTransport(transport, filter)),
                    real.storage(),
                    real.replacement());
        }));
    }

    void stop(int node) {
        supervised.remove(node);
        Optional.ofNullable(nodes.remove(node)).ifPresent(EmbeddedNode::close);
    }

    /** Starts the nodes that should run and do not, with the options that they have always had. */
    void supervise() {
        for (int node : supervised) {
            if (nodes.containsKey(node)
                    && node(node).stopped().toCompletableFuture().isDone()) {
                stops.add(node(node).stopped().toCompletableFuture().join().message());
                nodes.remove(node).close();
            }
            try {
                if (!nodes.containsKey(node)) {
                    nodes.put(node, open(config(node)));
                }
            } catch (StartFailedException e) {
                stops.add(e.getMessage());
            }
        }
    }

    /** Repeats a step until it succeeds, while the supervisor runs. */
    void eventually(String description, Runnable step) {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        BooleanSupplier attempt = () -> {
            supervise();
            try {
                assertThat(nodes.keySet()).as("the running nodes").isEqualTo(supervised);
                step.run();
                return true;
            } catch (WhorlException | AssertionError e) {
                failure.set(e);
                return false;
            }
        };
        try {
            if (!attempt.getAsBoolean()) {
                await(description)
                        .dontCatchUncaughtExceptions()
                        .pollInterval((polls, previous) -> Duration.ofMillis(Math.min(500, 20L * polls)))
                        .until(attempt::getAsBoolean);
            }
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("waited in vain for " + description, failure.get());
        }
    }

    /** Returns the first result of a request that may fail for a while. */
    <T> T call(Supplier<T> request) {
        AtomicReference<T> result = new AtomicReference<>();
        eventually("a response", () -> result.set(request.get()));
        return result.get();
    }

    void awaitHealthy() {
        eventually("a healthy cluster", this::assertHealthy);
    }

    /** Waits until every node has every write. A node is healthy as long as it does not know that it lacks one. */
    void awaitReplicated() {
        eventually("all writes on all nodes", () -> {
            assertHealthy();
            for (EmbeddedNode node : nodes()) {
                NodeStatus status = node.status();
                assertThat(status.silentLanes()).isEmpty();
                assertThat(status.members()).allMatch(member -> member.ahead().events() == 0);
            }
        });
    }

    void assertHealthy() {
        for (EmbeddedNode node : nodes()) {
            assertThat(node.ready().toCompletableFuture()).isCompleted();
            assertThat(node.status())
                    .matches(status -> status.isHealthy()
                            && status.isAtRest()
                            && status.members().size() == nodes.size());
        }
    }

    /** Waits for the end of a node's rebuild. The node is not healthy as long as it keeps last copies. */
    void awaitRebuiltWithLastCopies(int node) {
        eventually("the rebuild", () -> {
            assertThat(node(node).ready().toCompletableFuture()).isCompleted();
            assertThat(node(node).status()).matches(status -> status.isAtRest() && !status.storageFull());
            assertThat(node(node).status().purgeBlocked().orElse("")).contains("damaged-1");
            assertThat(nodes())
                    .allMatch(other -> other == node(node) || other.status().isHealthy());
        });
    }

    /** Deletes the damaged files that the rebuilt nodes have kept, as an operator would. */
    void deleteDamagedFiles() {
        nodes.forEach((number, node) -> {
            if (node.ready().toCompletableFuture().isDone()
                    && !node.ready().toCompletableFuture().isCompletedExceptionally()
                    && node.status().isAtRest()
                    && FileDamage.files(directory(number), "REPAIR.*").isEmpty()) {
                FileDamage.files(directory(number), "damaged-.*").forEach(kept -> delete(kept.toFile()));
            }
        });
    }

    private static void delete(File file) {
        Stream.ofNullable(file.listFiles()).flatMap(Arrays::stream).forEach(DiskCluster::delete);
        file.delete();
    }

    /** The first node lists only itself, so it would bootstrap a cluster if it started without its data. */
    Config config(int node) {
        return Config.DEFAULTS
                .with(HostOptions.LISTEN, Address.parse(ports.address(node)))
                .with(NodeOptions.CONTACT_POINTS, List.of(Address.parse(ports.address(0))))
                .with(NodeOptions.PARTITIONS, 4)
                .with(HostOptions.DATA_DIRECTORY, directory(node))
                .with(HostOptions.LANES, 1)
                .with(NodeOptions.SKIPPED_TIME, this)
                .with(HostOptions.MEMORY, new NodeMemory(16 << 20, 1))
                .with(NodeOptions.DISCOVERY_INTERVAL, Duration.ofMillis(10))
                .with(NodeOptions.REPAIR_INTERVAL, Duration.ofMillis(250));
    }

    static EmbeddedNode open(Config config) {
        return EmbeddedNode.open(config, NodeEnvironment.production());
    }

    /** Moves the time by which values expire. */
    void skipTime(Duration time) {
        skippedMillis = time.toMillis();
    }

    @Override
    public long totalMillis() {
        return skippedMillis;
    }

    /** Returns 0, because these tests have no leases. */
    @Override
    public long nanosSince(long nanoTime) {
        return 0;
    }

    @Override
    public void close() {
        List.copyOf(supervised).forEach(this::stop);
        ports.close();
    }
}
