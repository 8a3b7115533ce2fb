package io.whorl.benchmarks.grow;

import io.whorl.benchmarks.process.ResourceUsage;
import io.whorl.benchmarks.traffic.AuditedBucket;
import io.whorl.benchmarks.traffic.BulkWriter;
import io.whorl.benchmarks.traffic.PacedRequests;
import io.whorl.benchmarks.traffic.RequestSummary;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Runs and reports the phases on a started cluster.
 *
 * <p>The time of a transfer starts when its node is a member, so it excludes the start of the JVM. The costs also include
 * the work that the transfer leaves behind: dropping former replicas, and compactions.
 */
final class GrowPhaseRunner {
    private static final double DISK_GOAL_RATIO = 1.2;
    private static final double MAX_DISK_WAIT_SECONDS = 120;
    private static final long DISK_POLL_MILLIS = 1_000;
    private static final int MAX_WARM_UP_ROUNDS = 15;
    private static final long WARM_COMPILER_MILLIS_PER_SECOND = 300;

    private final GrowCluster cluster;
    private final AuditedBucket bucket;
    private final GrowOptions options;
    private final GrowReport report;
    private final int quarterOfKeys;
    private long transferEndNanos;

    /** The part of a phase whose duration is measured. */
    private interface TimedTransfer {
        /** Waits until the data has arrived, and returns its size in MB. */
        double await() throws IOException;
    }

    GrowPhaseRunner(GrowCluster cluster, AuditedBucket bucket, GrowOptions options, GrowReport report) {
        this.cluster = cluster;
        this.bucket = bucket;
        this.options = options;
        this.report = report;
        this.quarterOfKeys = bucket.keys() / 4;
    }

    /** Writes all keys, and returns the rate in MB/s. */
    double load() throws IOException, InterruptedException {
        int lastQuarterStart = bucket.keys() - quarterOfKeys;
        Map<String, ResourceUsage> before = cluster.usage();
        double seconds = BulkWriter.write(0, lastQuarterStart, options.valueBytes(), bucket::insert);
        Map<String, ResourceUsage> beforeLastQuarter = cluster.usage();
        double lastSeconds = BulkWriter.write(lastQuarterStart, bucket.keys(), options.valueBytes(), bucket::insert);
        Map<String, ResourceUsage> lastUsage = cluster.usageSince(beforeLastQuarter);
        seconds += lastSeconds;
        report.compareWithLoad(options.megabytes() / seconds);
        report.transfer("load", options.megabytes(), seconds);
        settleAndReportCosts(before, options.megabytes());
        report.transfer("last quarter of the load", megabytes(quarterOfKeys), lastSeconds);
        report.costs(lastUsage, megabytes(quarterOfKeys));
        return options.megabytes() / seconds;
    }

    /**
     * Warms the small requests up until the nodes' JIT compilers are nearly idle, and then measures them on the otherwise
     * idle cluster.
     */
    void measureAtRest() throws IOException, InterruptedException {
        for (int round = 0; round < MAX_WARM_UP_ROUNDS; round++) {
            Map<String, ResourceUsage> beforeRound = cluster.usage();
            requestsAtRest();
            long compilerMillis =
                    GrowReport.total(cluster.usageSince(beforeRound)).compilerMillis();
            if (compilerMillis < WARM_COMPILER_MILLIS_PER_SECOND * options.restSeconds()) {
                break;
            }
        }
        Map<String, ResourceUsage> before = cluster.usage();
        report.rest(requestsAtRest(), cluster.usageSince(before));
    }

    private RequestSummary requestsAtRest() throws InterruptedException {
        try (PacedRequests requests = startRequests()) {
            Thread.sleep(options.restSeconds() * 1_000L);
            return requests.stop();
        }
    }

    void run(GrowPhase phase) throws IOException, InterruptedException {
        switch (phase) {
            case COUNT -> measure(phase, this::count);
            case CATCH_UP -> catchUp();
            case JOIN, IDLE_JOIN -> join(phase, Optional.empty());
            case DISK -> awaitDiskSpace();
            case LEAVE -> leave();
            case REBUILD -> rebuild();
            case VERIFY -> verify();
        }
    }

    private double count() {
        long counted = bucket.count();
        if (counted != bucket.keys()) {
            throw new IllegalStateException(
                    "count() returned " + counted + ", but there are " + bucket.keys() + " keys");
        }
        return options.megabytes();
    }

    private void catchUp() throws IOException, InterruptedException {
        GrowNode node = cluster.newest();
        double missedMegabytes = node.megabytes() * quarterOfKeys / bucket.keys();
        node.stop();
        Map<String, ResourceUsage> before = cluster.usage();
        try (PacedRequests requests = startRequests()) {
            double seconds = BulkWriter.write(0, quarterOfKeys, options.valueBytes(), bucket::overwrite);
            report.transfer("overwrite while a node is down", megabytes(quarterOfKeys), seconds);
            report.requests(requests.stop());
        }
        cluster.awaitCompactions();
        report.costs(cluster.usageSince(before), megabytes(quarterOfKeys));
        cluster.restart(node);
        measure(GrowPhase.CATCH_UP, () -> {
            node.awaitReplicas();
            return missedMegabytes;
        });
    }

    private void join(GrowPhase phase, Optional<String> replacedId) throws IOException, InterruptedException {
        GrowNode node = cluster.add(replacedId);
        measure(phase, () -> {
            node.awaitMoves();
            return node.megabytes();
        });
    }

    private void awaitDiskSpace() throws IOException, InterruptedException {
        GrowNode node = cluster.oldest();
        double data = node.megabytes();
        while (node.diskMegabytes() > DISK_GOAL_RATIO * data
                && secondsSince(transferEndNanos) < MAX_DISK_WAIT_SECONDS) {
            Thread.sleep(DISK_POLL_MILLIS);
        }
        double disk = node.diskMegabytes();
        report.line(
                "%ndisk: %s has %,.0f MB of files = %.2f x its data, %.0f s after the join",
                node.name(), disk, disk / data, secondsSince(transferEndNanos));
    }

    private void leave() throws IOException, InterruptedException {
        GrowNode node = cluster.newest();
        double megabytes = node.megabytes();
        measure(GrowPhase.LEAVE, () -> {
            node.leave();
            return megabytes;
        });
        cluster.discard(node);
    }

    private void rebuild() throws IOException, InterruptedException {
        GrowNode node = cluster.newest();
        String id = node.awaitMember();
        node.kill();
        cluster.discard(node);
        join(GrowPhase.REBUILD, Optional.of(id));
    }

    private void verify() {
        int lost = bucket.lostKeys();
        if (lost > 0) {
            throw new IllegalStateException(lost + " keys lack their last acknowledged write");
        }
        report.line("%nverify: all %,d keys have their last acknowledged write", bucket.keys());
    }

    private void measure(GrowPhase phase, TimedTransfer transfer) throws IOException, InterruptedException {
        Map<String, ResourceUsage> before = cluster.usage();
        double megabytes;
        try (PacedRequests requests = phase.hasRequests() ? startRequests() : null) {
            long startNanos = System.nanoTime();
            megabytes = transfer.await();
            transferEndNanos = System.nanoTime();
            report.transfer(phase.toString(), megabytes, (transferEndNanos - startNanos) / 1e9);
            if (requests != null) {
                report.requests(requests.stop());
            }
        }
        settleAndReportCosts(before, megabytes);
    }

    private void settleAndReportCosts(Map<String, ResourceUsage> before, double megabytes)
            throws IOException, InterruptedException {
        cluster.awaitStable();
        cluster.awaitCompactions();
        report.costs(cluster.usageSince(before), megabytes);
    }

    /** The requests do not write the first quarter of the keys, which the phase catch-up overwrites. */
    private PacedRequests startRequests() {
        return new PacedRequests(bucket, quarterOfKeys, options.requestsPerSecond());
    }

    private double megabytes(int keys) {
        return (double) keys * options.valueBytes() / 1e6;
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
