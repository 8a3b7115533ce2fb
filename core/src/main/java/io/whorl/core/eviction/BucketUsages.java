package io.whorl.core.eviction;

import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The usage of each bounded bucket on one node, which the node's lanes share. Thread-safe. */
public final class BucketUsages {
    private final int lanes;
    private final ConcurrentNavigableMap<Long, BucketUsage> byBucket = new ConcurrentSkipListMap<>();

    public BucketUsages(int lanes) {
        this.lanes = lanes;
    }

    BucketUsage of(long bucket) {
        return byBucket.computeIfAbsent(bucket, number -> new BucketUsage(lanes));
    }

    /**
     * Forgets a bucket that was dropped. A bucket that merely loses its bound is not forgotten: the lanes adopt epochs
     * at different times, and must find the same usage if the bucket is bounded again.
     */
    void forget(long bucket) {
        byBucket.remove(bucket);
    }
}
