package io.whorl.benchmarks.overload;

import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.OverloadedException;
import io.whorl.api.ReadOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks a sample of puts, each to a unique key, and later compares their reported outcomes with what the replicas
 * store.
 */
final class PutAudit {
    private static final int MAX_SAMPLES = 20_000;
    private static final int MAX_READS_IN_FLIGHT = 32;

    private final Queue<byte[]> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<byte[]> rejected = new ConcurrentLinkedQueue<>();
    private final AtomicInteger acknowledgements = new AtomicInteger();
    private final AtomicInteger rejections = new AtomicInteger();

    /**
     * The result of the comparison.
     *
     * @param rejected the number of sampled puts that were rejected because of overload
     * @param stored the number of rejected puts that some replica stores nevertheless
     * @param acknowledged the number of sampled puts that were acknowledged
     * @param lost the number of acknowledged puts that cannot be read
     */
    record PutAuditResult(int rejected, int stored, int acknowledged, int lost) {
        boolean isClean() {
            return stored == 0 && lost == 0;
        }
    }

    /** Records the outcome of a put. The failure is null if the put succeeded. */
    void record(byte[] key, Throwable failure) {
        if (failure == null && acknowledgements.getAndIncrement() < MAX_SAMPLES) {
            acknowledged.add(key);
        } else if (failure instanceof OverloadedException && rejections.getAndIncrement() < MAX_SAMPLES) {
            rejected.add(key);
        }
    }

    /** Reads every sampled key from all replicas, and compares the result with the reported outcome. */
    PutAuditResult compare(Bucket<byte[], byte[]> bucket) {
        Bucket<byte[], byte[]> allReplicas = bucket.with(ReadOptions.quorum(BucketOptions.MAX_REPLICAS));
        int stored = countPresent(allReplicas, List.copyOf(rejected));
        int kept = countPresent(allReplicas, List.copyOf(acknowledged));
        return new PutAuditResult(rejected.size(), stored, acknowledged.size(), acknowledged.size() - kept);
    }

    private static int countPresent(Bucket<byte[], byte[]> bucket, List<byte[]> keys) {
        int present = 0;
        for (int from = 0; from < keys.size(); from += MAX_READS_IN_FLIGHT) {
            List<CompletableFuture<Optional<byte[]>>> reads = new ArrayList<>();
            for (byte[] key : keys.subList(from, Math.min(keys.size(), from + MAX_READS_IN_FLIGHT))) {
                reads.add(bucket.async().get(key));
            }
            present +=
                    (int) reads.stream().filter(read -> read.join().isPresent()).count();
        }
        return present;
    }
}
