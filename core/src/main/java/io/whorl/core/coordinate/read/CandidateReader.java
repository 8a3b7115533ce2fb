package io.whorl.core.coordinate.read;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.CandidatePage;
import io.whorl.core.message.CandidateRange;
import io.whorl.core.message.IndexMessage;
import io.whorl.core.message.IndexMessage.RejectedPartition;
import io.whorl.core.message.IndexMessage.ScanIndex;
import io.whorl.core.message.IndexMessage.ScanIndexResponse;
import io.whorl.core.message.RejectionReason;
import io.whorl.core.replica.Replica;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.StorageFailure;
import io.whorl.core.store.records.RecordPage;
import io.whorl.core.store.records.RecordPage.StoredRecord;
import io.whorl.core.store.records.RecordRange;
import io.whorl.core.store.records.RecordRange.RecordDetail;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Executes a {@link ScanIndex} on the replicas of one lane, for a coordinator on this node or on another. Each replica
 * passes the checks of a scan, or its partition is rejected.
 */
public final class CandidateReader {
    /** The partitions of a response share this limit equally. Each returns at least one entry. */
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final ShardContext shard;
    private final ScanIndex scan;
    private final int maxBytes;
    private final List<CandidatePage> pages = new ArrayList<>();
    private final List<RejectedPartition> rejections = new ArrayList<>();

    private CandidateReader(ShardContext shard, ScanIndex scan) {
        this.shard = shard;
        this.scan = scan;
        this.maxBytes = Math.max(1, MAX_RESPONSE_BYTES / scan.partitions().size());
    }

    /**
     * Returns the response to a request whose partitions all belong to the shard.
     *
     * @param isStale tests whether a partition's slots have changed since the request was sent
     */
    public static ScanIndexResponse execute(ShardContext shard, ScanIndex scan, IntPredicate isStale) {
        CandidateReader reader = new CandidateReader(shard, scan);
        BucketDefinition bucket = shard.state().bucket(scan.bucket()).orElse(null);
        RejectionReason ofAll = reader.checkDefinition(bucket);
        for (int partition : scan.partitions()) {
            RejectionReason reason = ofAll;
            if (reason == null) {
                reason = isStale.test(partition) ? RejectionReason.STALE_EPOCH : reader.read(bucket, partition);
            }
            if (reason != null) {
                reader.rejections.add(new RejectedPartition(partition, reason));
            }
        }
        return new ScanIndexResponse(scan.request(), scan.replica(), reader.pages, reader.rejections);
    }

    /** Returns why no partition can be served, or null. */
    private RejectionReason checkDefinition(BucketDefinition bucket) {
        if (bucket == null) {
            return RejectionReason.UNKNOWN_BUCKET;
        }
        if (bucket.fingerprint() != scan.fingerprint() || bucket.options().linearizable()) {
            return RejectionReason.BUCKET_MISMATCH;
        }
        boolean exists =
                scan.index() == IndexMessage.KEYS || bucket.index(scan.index()).isPresent();
        return exists ? null : RejectionReason.INDEX_NOT_BUILT;
    }

    /** Adds the page of a partition and returns null, or returns why the partition cannot be served. */
    private RejectionReason read(BucketDefinition bucket, int partition) {
        ReplicaId id = new ReplicaId(bucket.number(), partition);
        if (partition >= shard.state().ring().partitions()
                || !shard.slots(id, bucket).slots().isReader(shard.self())) {
            return RejectionReason.NOT_A_HOLDER;
        }
        if (shard.hasStopped(partition)) {
            return RejectionReason.MOVING;
        }
        if (shard.isIdle(id)) {
            pages.add(CandidatePage.empty(partition));
            return null;
        }
        Optional<Replica> replica = shard.replica(id);
        if (replica.isEmpty()) {
            return RejectionReason.IN_DOUBT;
        }
        if (!replica.get().servesStrictReads()) {
            return RejectionReason.NOT_CAUGHT_UP;
        }
        return StorageFailure.getUnlessQuarantined(() -> read(replica.get()), StorageFailure::rejectionReason);
    }

    private RejectionReason read(Replica replica) {
        Optional<CandidatePage> page = scan.index() == IndexMessage.KEYS
                ? Optional.of(keys(replica))
                : replica.candidates(scan.index(), scan.range(), maxBytes);
        page.ifPresent(pages::add);
        return page.isPresent() ? null : RejectionReason.INDEX_NOT_BUILT;
    }

    /** Includes the keys that are deleted or expired, as long as they have a record. */
    private CandidatePage keys(Replica replica) {
        CandidateRange range = scan.range();
        RecordPage page = replica.range(new RecordRange(
                range.from(), range.to(), range.descending(), range.maxEntries(), maxBytes, RecordDetail.PRESENCE));
        return new CandidatePage(
                replica.id().partition(),
                page.entries().stream().map(StoredRecord::key).toList(),
                page.upTo() != null);
    }
}
