package io.whorl.examples.elastic;

import io.whorl.Whorl;
import io.whorl.api.AsyncBucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.Codec;
import io.whorl.api.Quorums;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Resizes a cluster under a steady load. The cluster grows from three nodes to six, loses one node permanently,
 * replaces it, and shrinks to four. The example then reads every row through every remaining node.
 *
 * <p>The nodes use RocksDB and loopback TCP. Reads and writes use strict quorums, so every read must see all writes
 * that were acknowledged before it.
 */
public final class Elastic {
    private static final String BUCKET = "rows";
    private static final String KILL_PHASE = "node 6 is lost";
    private static final int REPLICAS = 3;

    private final PrintStream out;
    private final WorkloadSize scale;
    private final ElasticCluster cluster;
    private final List<PhaseResult> phases = new ArrayList<>();
    private LoadGenerator load;
    private ProgressReporter reporter;

    private Elastic(PrintStream out, WorkloadSize scale, ElasticCluster cluster) {
        this.out = out;
        this.scale = scale;
        this.cluster = cluster;
    }

    /**
     * Runs the example. The exit code is 0 if every read returned a correct value, both during the run and at the end,
     * and no request failed outside the phase in which the node was killed.
     *
     * @param arguments ignored
     * @throws IOException if a process cannot be started, or the data cannot be deleted
     * @throws InterruptedException if the thread is interrupted
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        boolean passed;
        try (ScratchDirectory directory = ScratchDirectory.create("whorl-elastic")) {
            passed = run(System.out, directory.path(), WorkloadSize.DEFAULT);
        }
        System.exit(passed ? 0 : 1);
    }

    /** Runs the example with the nodes' data under {@code directory}. Returns true if all checks passed. */
    static boolean run(PrintStream out, Path directory, WorkloadSize scale) throws IOException, InterruptedException {
        try (ElasticCluster cluster = new ElasticCluster(directory, scale.partitions(), scale.requestTimeout())) {
            return new Elastic(out, scale, cluster).run();
        }
    }

    private interface PhaseAction {
        void run() throws IOException, InterruptedException;
    }

    private boolean run() throws IOException, InterruptedException {
        Whorl first = cluster.addNode();
        first.createBucket(
                BUCKET,
                BucketOptions.builder()
                        .replicas(REPLICAS)
                        .quorums(Quorums.STRICT)
                        .build());
        Whorl second = cluster.addNode();
        cluster.addNode();
        cluster.awaitStable(3);
        load = new LoadGenerator(new ExpectedRows(scale), scale.inFlight(), List.of(bucket(first), bucket(second)));
        load.populate();
        out.printf(Locale.ROOT, "%,d rows on three nodes, with three replicas each%n%n", scale.rows());
        load.start();
        reporter = new ProgressReporter(out, cluster, load.stats());
        try {
            runPhases();
        } finally {
            reporter.close();
            load.close();
        }
        return report();
    }

    private void runPhases() throws IOException, InterruptedException {
        runPhase("baseline", 3, () -> Thread.sleep(scale.baseline().toMillis()));
        runPhase("node 4 joins", 4, cluster::addNode);
        runPhase("node 5 joins", 5, cluster::addNode);
        runPhase("node 6 joins", 6, cluster::addNodeInChildProcess);
        String[] lostNodeId = new String[1];
        runPhase(KILL_PHASE, 6, () -> {
            lostNodeId[0] = cluster.destroyChildNode();
            cluster.awaitDeath(lostNodeId[0]);
        });
        runPhase("node 7 replaces node 6", 6, () -> cluster.replace(lostNodeId[0]));
        runPhase("node 7 leaves", 5, () -> cluster.leave(7));
        runPhase("node 5 leaves", 4, () -> cluster.leave(5));
    }

    /** Runs one step, waits until the cluster is stable with the given number of members, and records the results. */
    private void runPhase(String name, int members, PhaseAction step) throws IOException, InterruptedException {
        reporter.setPhase(name);
        RowPlacement before = rowPlacement();
        long startNanos = System.nanoTime();
        RequestStats.RequestCounts countsBefore = load.stats().counts();
        step.run();
        cluster.awaitStable(members);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        RequestStats.RequestCounts counts = load.stats().counts().since(countsBefore);
        RowPlacement after = rowPlacement();
        phases.add(new PhaseResult(name, seconds, counts, after.movedSince(before), after.minMovedSince(before)));
    }

    private RowPlacement rowPlacement() {
        return RowPlacement.of(cluster.first().bucket(BUCKET, Codec.utf8(), Codec.utf8()), scale.rows());
    }

    private static AsyncBucket<String, String> bucket(Whorl node) {
        return node.bucket(BUCKET, Codec.utf8(), Codec.utf8()).async();
    }

    private boolean report() {
        PhaseResult.print(out, phases);
        int wrong = 0;
        for (Whorl node : cluster.nodes()) {
            wrong += load.verify(bucket(node));
        }
        printShares();
        long failed = phases.stream()
                .filter(phase -> !phase.name().equals(KILL_PHASE))
                .mapToLong(phase -> phase.counts().failed())
                .sum();
        long stale =
                phases.stream().mapToLong(phase -> phase.counts().staleReads()).sum();
        if (load.firstFailure() != null) {
            out.println("First failure: " + load.firstFailure());
        }
        out.printf(
                Locale.ROOT,
                "%nelastic: %,d rows verified through each of %d nodes, %d wrong; %d stale reads,"
                        + " %d requests failed outside the kill phase%n",
                scale.rows(),
                cluster.nodes().size(),
                wrong,
                stale,
                failed);
        return wrong == 0 && stale == 0 && failed == 0;
    }

    private void printShares() {
        Map<String, Integer> rows = rowPlacement().rowsPerNode();
        double mean = REPLICAS * (double) scale.rows() / Math.max(1, rows.size());
        out.println();
        rows.forEach((node, count) -> out.printf(
                Locale.ROOT,
                "node %s stores %,d rows, %+.1f %% from an even share%n",
                node,
                count,
                100 * (count / mean - 1)));
    }
}
