package io.whorl.benchmarks.peers.replace;

import io.whorl.benchmarks.peers.PeerPortFinder;
import io.whorl.benchmarks.process.ResourceUsage;
import io.whorl.benchmarks.sidebyside.EngineFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Three instances of a store that hold 1 MB, however many buckets there are. */
final class ReplacedCluster implements AutoCloseable {
    private static final int INSTANCES = 3;
    private static final int KEYS = 2_000;
    private static final int VALUE_BYTES = 500;

    private final ReplacedStore store;
    private final int buckets;
    private final Path directory;
    private final Deque<ReplacedInstance> instances = new ArrayDeque<>();
    private int newestPort;

    /** @param cpuSeconds the CPU time of the whole JVM, without that of the JIT compiler */
    record ReplacementCost(double readySeconds, double closedSeconds, double cpuSeconds) {}

    ReplacedCluster(ReplacedStore store, int buckets, Path output) throws IOException {
        this.store = store;
        this.buckets = buckets;
        this.directory = Files.createTempDirectory(Files.createDirectories(output), "nodes");
    }

    void startAndFill() throws IOException, InterruptedException {
        while (instances.size() < INSTANCES) {
            addInstance();
        }
        SplittableRandom random = new SplittableRandom(1);
        for (int key = 0; key < KEYS; key++) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            instances.getFirst().put(bucketOf(key), key, value);
        }
    }

    /** Starts a new instance, and then closes the oldest one. */
    ReplacementCost replaceOldest() throws IOException, InterruptedException {
        ResourceUsage before = ResourceUsage.of(ProcessHandle.current());
        long startedAt = System.nanoTime();
        addInstance();
        long readyAt = System.nanoTime();
        instances.removeFirst().close();
        long closedAt = System.nanoTime();
        ResourceUsage used = ResourceUsage.of(ProcessHandle.current()).since(before);
        return new ReplacementCost((readyAt - startedAt) / 1e9, (closedAt - readyAt) / 1e9, used.workMillis() / 1e3);
    }

    /** Throws {@link IllegalStateException} if a key is missing. */
    void checkKeys() {
        for (int key = 0; key < KEYS; key++) {
            if (!instances.getLast().contains(bucketOf(key), key)) {
                throw new IllegalStateException(store + " has lost the key " + key + " of " + bucketOf(key));
            }
        }
    }

    private void addInstance() throws IOException, InterruptedException {
        int port = PeerPortFinder.find(1).get(0);
        int contactPort = instances.isEmpty() ? port : newestPort;
        instances.addLast(store.start(port, contactPort, Files.createTempDirectory(directory, "node")));
        newestPort = port;
    }

    private String bucketOf(int key) {
        return "bucket" + key % buckets;
    }

    /** Closes all instances at once, and deletes their files. */
    @Override
    public void close() throws IOException {
        instances.stream()
                .map(instance -> CompletableFuture.runAsync(instance::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        EngineFiles.delete(directory);
    }
}
