package io.whorl.benchmarks.nodes;

import io.whorl.WhorlClient;
import io.whorl.benchmarks.traffic.AuditedBucket;
import io.whorl.benchmarks.traffic.BulkWriter;
import io.whorl.benchmarks.traffic.PacedRequests;
import io.whorl.benchmarks.traffic.RequestSummary;
import java.io.IOException;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Grows a cluster, restarts its nodes one by one, and shrinks it, while a client sends requests. The client does not
 * repeat a request that fails. After each step, a scan looks for acknowledged writes that are lost.
 */
final class MembershipChurn {
    private final AuditedBucket bucket;
    private final int requestsPerSecond;
    private boolean passed = true;

    private MembershipChurn(AuditedBucket bucket, int requestsPerSecond) {
        this.bucket = bucket;
        this.requestsPerSecond = requestsPerSecond;
    }

    /** Runs the steps, and returns true if no request has failed and no write is lost. */
    static boolean run(ManyNodesOptions options) throws IOException {
        try (ResizableCluster cluster = new ResizableCluster(options)) {
            cluster.growTo(options.small());
            try (WhorlClient client = cluster.connect()) {
                AuditedBucket bucket = new AuditedBucket(client, options.keys(), ManyNodesOptions.VALUE_BYTES);
                BulkWriter.write(0, options.keys(), ManyNodesOptions.VALUE_BYTES, bucket::insert);
                MembershipChurn churn = new MembershipChurn(bucket, options.requestsPerSecond());
                churn.step("grow to " + options.large(), () -> cluster.growTo(options.large()));
                churn.step(
                        "restart each",
                        () -> IntStream.range(0, options.large()).forEach(cluster::restart));
                churn.step("shrink to " + options.medium(), () -> cluster.shrinkTo(options.medium()));
                return churn.passed;
            }
        }
    }

    private void step(String name, Runnable change) {
        RequestSummary summary;
        try (PacedRequests requests = new PacedRequests(bucket, 0, requestsPerSecond)) {
            change.run();
            summary = requests.stop();
        }
        int lost = bucket.lostKeys();
        System.out.printf(Locale.ROOT, "%s: %.0f s; %s; %,d keys lost%n", name, summary.seconds(), summary, lost);
        passed &= summary.failed() == 0 && lost == 0;
    }
}
