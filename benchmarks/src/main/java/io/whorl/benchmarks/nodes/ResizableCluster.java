package io.whorl.benchmarks.nodes;

import io.whorl.MemoryBudget;
import io.whorl.Whorl;
import io.whorl.WhorlClient;
import io.whorl.benchmarks.embedded.BenchmarkCluster;
import io.whorl.benchmarks.sidebyside.EngineFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** A cluster in this JVM whose nodes join, restart and leave. Closing it deletes its files. Not thread-safe. */
final class ResizableCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final long POLL_NANOS = 200_000_000;

    /** The default for a heap of 256 MiB. With a larger one, the caches of thirty nodes could fill this JVM's heap. */
    private static final long BYTES_PER_NODE = 64 << 20;

    private final ManyNodesOptions options;
    private final Path directory;
    private final List<Whorl> nodes = new ArrayList<>();

    ResizableCluster(ManyNodesOptions options) throws IOException {
        this.options = options;
        this.directory = Files.createTempDirectory(Files.createDirectories(options.output()), "nodes");
    }

    List<Whorl> nodes() {
        return List.copyOf(nodes);
    }

    /** Starts nodes until there are {@code size}, and waits until they have their data. The first call bootstraps. */
    void growTo(int size) {
        List<String> added = BenchmarkCluster.freeAddresses(size - nodes.size());
        List<String> contactPoints = nodes.isEmpty() ? added : addresses();
        added.forEach(address -> nodes.add(start(address, contactPoints, nodes.size())));
        nodes.forEach(node -> node.ready().toCompletableFuture().join());
        awaitStable();
    }

    /** Closes a node and starts it again, and waits until the next one may be stopped. */
    void restart(int index) {
        String address = nodes.get(index).address();
        List<String> contactPoints = addresses();
        nodes.get(index).close();
        nodes.set(index, start(address, contactPoints, index));
        nodes.get(index).ready().toCompletableFuture().join().awaitNextMayStop(TIMEOUT);
    }

    /** Lets the oldest nodes leave at the same time, so that the voters and a client's contact points are among them. */
    void shrinkTo(int size) {
        List<Whorl> leaving = nodes.subList(0, nodes.size() - size);
        leaving.stream().map(Whorl::leaveAsync).toList().forEach(CompletableFuture::join);
        leaving.clear();
        awaitStable();
    }

    WhorlClient connect() {
        return Whorl.builder()
                .clusterName(BenchmarkCluster.NAME)
                .contactPoints(addresses().toArray(String[]::new))
                .requestTimeout(options.requestTimeout())
                .connect();
    }

    private Whorl start(String address, List<String> contactPoints, int index) {
        String[] hostAndPort = address.split(":");
        return Whorl.builder()
                .clusterName(BenchmarkCluster.NAME)
                .listen(hostAndPort[0], Integer.parseInt(hostAndPort[1]))
                .contactPoints(contactPoints.toArray(String[]::new))
                .partitions(options.partitions())
                .memory(MemoryBudget.of(BYTES_PER_NODE))
                .dataDirectory(directory.resolve("node-" + index))
                .requestTimeout(options.requestTimeout())
                .startTimeout(TIMEOUT)
                .startAsync();
    }

    private void awaitStable() {
        Whorl newest = nodes.get(nodes.size() - 1);
        long startNanos = System.nanoTime();
        while (!newest.status().isAtRest()) {
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                throw new IllegalStateException("the moves did not finish in time: " + newest.status());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        newest.awaitNextMayStop(TIMEOUT);
    }

    private List<String> addresses() {
        return nodes.stream().map(Whorl::address).toList();
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(Whorl::close);
        EngineFiles.delete(directory);
    }
}
