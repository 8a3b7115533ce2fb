package io.whorl.core.feature.eviction;

import io.whorl.core.spi.SpaceReserve;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The usage of each bounded bucket on one node, which the node's lanes share. It tells a storage engine in memory how
 * much the lanes can evict, and tells the lanes when they have to. Thread-safe.
 */
public final class BucketUsages implements SpaceReserve.Reclaimer {
    private final int lanes;
    private final ConcurrentNavigableMap<Long, BucketUsage> byBucket = new ConcurrentSkipListMap<>();
    private final List<MemoryReclaimer> reclaimers = new CopyOnWriteArrayList<>();

    public BucketUsages(int lanes) {
        this.lanes = lanes;
    }

    int lanes() {
        return lanes;
    }

    void add(MemoryReclaimer reclaimer) {
        reclaimers.add(reclaimer);
    }

    @Override
    public long evictableBytes() {
        return byBucket.values().stream().mapToLong(BucketUsage::bytes).sum();
    }

    @Override
    public long evictableKeys() {
        return byBucket.values().stream().mapToLong(BucketUsage::keys).sum();
    }

    @Override
    public void onShortage() {
        reclaimers.forEach(MemoryReclaimer::wake);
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
