package io.whorl.benchmarks.many;

import io.whorl.api.Bucket;
import io.whorl.benchmarks.embedded.BenchmarkCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Compares one {@code putAll} with threads that call {@code put} for the same entries, and then {@code getAll} with
 * {@code get}. The two variants alternate, so that other activity on the machine affects both equally. Three nodes run
 * in this JVM, on RocksDB and loopback TCP. Prints the medians, and the median ratio of the pairs.
 *
 * <p>Arguments: entries (default 100,000); threads (default 64); pairs of rounds (default 7).
 */
public final class ManyKeysBenchmark {
    private static final int NODES = 3;
    private static final int VALUE_BYTES = 100;

    private ManyKeysBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        int entries = argument(arguments, 0, 100_000);
        int threads = argument(arguments, 1, 64);
        int pairs = argument(arguments, 2, 7);
        Path directory = Files.createTempDirectory("whorl-many");
        try (BenchmarkCluster cluster =
                BenchmarkCluster.start(BenchmarkCluster.freeAddresses(NODES), directory, builder -> builder)) {
            Bucket<byte[], byte[]> bucket = cluster.bucketHandles("many").get(0);
            Map<byte[], byte[]> data = new LinkedHashMap<>();
            for (int i = 0; i < entries; i++) {
                data.put(ByteBuffer.allocate(Long.BYTES).putLong(i).array(), new byte[VALUE_BYTES]);
            }
            List<byte[]> keys = List.copyOf(data.keySet());
            System.out.printf(
                    Locale.ROOT,
                    "%d entries, %d pairs of rounds, %d processors%n",
                    entries,
                    pairs,
                    Runtime.getRuntime().availableProcessors());
            PairedComparison comparison = new PairedComparison(pairs);
            comparison.compare(
                    "putAll",
                    entries,
                    () -> bucket.putAll(data),
                    "threads that put",
                    entries,
                    () -> runInThreads(threads, keys, key -> bucket.put(key, data.get(key))));
            comparison.compare(
                    "getAll",
                    entries,
                    () -> bucket.getAll(keys),
                    "threads that get",
                    entries,
                    () -> runInThreads(threads, keys, bucket::get));
        } finally {
            deleteRecursively(directory);
        }
    }

    public static <K> void runInThreads(int count, List<K> keys, Consumer<K> request) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Thread thread = new Thread(
                    () -> {
                        for (int index = next.getAndIncrement(); index < keys.size(); index = next.getAndIncrement()) {
                            request.accept(keys.get(index));
                        }
                    },
                    "caller-" + i);
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    static int argument(String[] arguments, int index, int defaultValue) {
        return arguments.length > index ? Integer.parseInt(arguments[index]) : defaultValue;
    }

    public static void deleteRecursively(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
