package io.whorl.benchmarks.nodes;

import io.whorl.benchmarks.options.NamedArguments;
import io.whorl.benchmarks.traffic.PacedRequests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The options of the suite {@code nodes}.
 *
 * @param parts {@code --parts}: any of {@code cost} and {@code churn}
 * @param small {@code --small}: the number of nodes at the start
 * @param medium {@code --medium}: the number of nodes to which the cluster shrinks
 * @param large {@code --large}: the number of nodes to which the cluster grows
 * @param keys {@code --keys}: the number of keys
 * @param partitions {@code --partitions}: the number of partitions
 * @param callers {@code --callers}: the threads that put in the part {@code cost}
 * @param rounds {@code --rounds}: how often that part measures each size
 * @param warmUpSeconds {@code --warmup}: how long the puts run on a new cluster before they are measured
 * @param seconds {@code --seconds}: how long they are measured
 * @param requestsPerSecond {@code --rate}: the rate of the requests in the part {@code churn}
 * @param requestTimeout {@code --timeout}: the timeout of a request in seconds
 * @param output {@code --output}: the directory for the nodes' files, while the suite runs
 */
record ManyNodesOptions(
        List<String> parts,
        int small,
        int medium,
        int large,
        int keys,
        int partitions,
        int callers,
        int rounds,
        int warmUpSeconds,
        int seconds,
        int requestsPerSecond,
        Duration requestTimeout,
        Path output) {
    static final int VALUE_BYTES = 100;

    private static final List<String> PARTS = List.of("cost", "churn");
    private static final int MIN_NODES = 3;
    private static final String DEFAULTS = "--parts cost,churn --small 3 --medium 9 --large 30 --keys 100000"
            + " --partitions 256 --callers 16 --rounds 3 --warmup 30 --seconds 20 --rate 1000"
            + " --timeout 5 --output target/nodes";

    ManyNodesOptions {
        if (!PARTS.containsAll(parts)) {
            throw new IllegalArgumentException("--parts must be among " + PARTS + ", but was " + parts);
        }
        if (small < MIN_NODES || medium <= small || large <= medium) {
            throw new IllegalArgumentException("--small, --medium and --large must be at least " + MIN_NODES
                    + " and increase, but were " + List.of(small, medium, large));
        }
        if (callers < 1 || rounds < 1 || seconds < 1 || requestsPerSecond < 1 || warmUpSeconds < 0) {
            throw new IllegalArgumentException(
                    "--callers, --rounds, --seconds and --rate must be positive, and --warmup must not be negative");
        }
        if (requestTimeout.toSeconds() < 1) {
            throw new IllegalArgumentException("--timeout must be positive, but was " + requestTimeout.toSeconds());
        }
        if (keys < PacedRequests.THREADS) {
            throw new IllegalArgumentException(
                    "--keys must be at least " + PacedRequests.THREADS + ", but was " + keys);
        }
    }

    /**
     * Parses the command line.
     *
     * @throws IllegalArgumentException if an option is unknown or has an invalid value
     */
    static ManyNodesOptions parse(String... arguments) {
        NamedArguments values = NamedArguments.of(DEFAULTS).with(arguments);
        return new ManyNodesOptions(
                values.list("--parts"),
                values.integer("--small"),
                values.integer("--medium"),
                values.integer("--large"),
                values.integer("--keys"),
                values.integer("--partitions"),
                values.integer("--callers"),
                values.integer("--rounds"),
                values.integer("--warmup"),
                values.integer("--seconds"),
                values.integer("--rate"),
                Duration.ofSeconds(values.integer("--timeout")),
                values.path("--output"));
    }
}
