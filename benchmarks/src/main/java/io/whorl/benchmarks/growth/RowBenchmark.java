package io.whorl.benchmarks.growth;

import io.whorl.api.Bucket;
import io.whorl.benchmarks.embedded.BenchmarkCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures one scenario, and prints the result as a line that starts with {@link #RESULT_PREFIX}.
 *
 * <p>Arguments: an empty directory, the seconds to measure puts and gets, and the tokens of the scenario.
 */
public final class RowBenchmark {
    static final String RESULT_PREFIX = "figures ";
    /** The time after the load in which compactions can finish, before the files are measured. */
    private static final long QUIET_NANOS = 3_000_000_000L;

    private static final double WARM_UP_FRACTION = 0.4;

    private final GrowthScenario scenario;
    private final Path directory;
    private final double seconds;
    private final List<String> addresses;

    private RowBenchmark(Path directory, double seconds, GrowthScenario scenario) {
        this.directory = directory;
        this.seconds = seconds;
        this.scenario = scenario;
        this.addresses = BenchmarkCluster.freeAddresses(scenario.nodes());
    }

    public static void main(String[] arguments) throws IOException {
        List<String> tokens = List.of(arguments);
        GrowthMeasurements measurements = new RowBenchmark(
                        Path.of(tokens.get(0)),
                        Double.parseDouble(tokens.get(1)),
                        GrowthScenario.parse(tokens.subList(2, tokens.size())))
                .measure();
        System.out.println(RESULT_PREFIX + String.join(" ", measurements.toTokens()));
    }

    private BenchmarkCluster start() {
        return BenchmarkCluster.start(addresses, directory, builder -> builder.partitions(scenario.partitions()));
    }

    private GrowthLoadGenerator loadGenerator(BenchmarkCluster cluster) {
        List<List<Bucket<byte[], byte[]>>> buckets = new ArrayList<>();
        for (int i = 0; i < scenario.buckets(); i++) {
            buckets.add(cluster.bucketHandles("growth-" + i));
        }
        return new GrowthLoadGenerator(scenario, buckets);
    }

    private GrowthMeasurements measure() throws IOException {
        long startNanos = System.nanoTime();
        BenchmarkCluster cluster = start();
        GrowthLoadGenerator.ThroughputResult puts;
        GrowthLoadGenerator.ThroughputResult gets;
        double start;
        double heap;
        double resident;
        try {
            GrowthLoadGenerator generator = loadGenerator(cluster);
            generator.firstPut();
            start = millisSince(startNanos);
            generator.load();
            generator.measurePuts(WARM_UP_FRACTION * seconds);
            puts = generator.measurePuts(seconds);
            generator.measureGets(WARM_UP_FRACTION * seconds);
            gets = generator.measureGets(seconds);
            heap = ResourceProbe.heapMiB();
            resident = ResourceProbe.residentMiB();
            LockSupport.parkNanos(QUIET_NANOS);
        } finally {
            cluster.close();
        }
        double disk = ResourceProbe.diskMiB(directory);
        long restartNanos = System.nanoTime();
        BenchmarkCluster restarted = start();
        try {
            loadGenerator(restarted).firstPut();
            return new GrowthMeasurements(
                    puts.perSecond(),
                    puts.cpuMicros(),
                    gets.perSecond(),
                    gets.cpuMicros(),
                    puts.failed() + gets.failed(),
                    heap,
                    resident,
                    disk,
                    start,
                    millisSince(restartNanos));
        } finally {
            restarted.close();
        }
    }

    /** Returns the CPU usage of the cluster's background work shortly after the load, as a percentage of one core. */
    private static double millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
