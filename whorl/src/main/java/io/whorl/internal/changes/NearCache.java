package io.whorl.internal.changes;

import io.whorl.api.Codec;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.store.ByteKey;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Sibling;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A bounded number of read results of one bucket, including those that found no value. The results stay encoded, so
 * handles with different value codecs and resolvers can share a cache.
 *
 * <p>A hit takes no lock. Insertions and evictions take this object's monitor, which makes the test for admission atomic
 * with respect to an eviction. They run none of the application's code, because lanes call them. A full cache evicts by
 * the second-chance algorithm: the oldest result goes, unless it has had a hit since its last turn.
 */
final class NearCache {
    /** A value that all callers can share, with the codec that decoded it. */
    record SharedValue(Codec<?> codec, Optional<?> value) {}

    /** The result of one read. The mutable fields are hints, for which a lost update is harmless. */
    static final class CachedRead {
        final ReadResult result;

        /** Set by the first hit, if the value is immutable. */
        SharedValue shared;

        private final ByteKey key;
        private final Object identity;
        private final int partition;
        private final long startedAtMillis;

        /** The earliest expiry among the siblings. */
        private final long deadline;

        private boolean referenced;

        private CachedRead(ByteKey key, Object identity, int partition, ReadResult read, long startedAtMillis) {
            this.key = key;
            this.identity = identity;
            this.partition = partition;
            this.result = new ReadResult(read.siblings(), DotSet.empty());
            this.startedAtMillis = startedAtMillis;
            long earliest = Long.MAX_VALUE;
            for (Sibling sibling : read.siblings()) {
                earliest = sibling.expiry() == 0 ? earliest : Math.min(earliest, sibling.expiry());
            }
            this.deadline = earliest;
        }
    }

    private final CacheInvalidator invalidator;
    private final ChangeFeed feed;
    private final FeedClock clock;
    private final int capacity;
    private final Codec<?> scalarKeys;

    private final ConcurrentHashMap<Object, CachedRead> byIdentity = new ConcurrentHashMap<>();

    /** The same results, the next candidate for eviction first. */
    private final Map<ByteKey, CachedRead> byAge = new LinkedHashMap<>();

    /**
     * @param scalarKeys the key codec if it is {@linkplain ImmutableTypes#isScalar scalar}. Then a key is its own
     *     identity, and a hit need not encode it. If null, the identity is a {@link ByteKey}
     */
    NearCache(CacheInvalidator invalidator, ChangeFeed feed, int capacity, Codec<?> scalarKeys) {
        this.invalidator = invalidator;
        this.feed = feed;
        this.clock = feed.clock();
        this.capacity = capacity;
        this.scalarKeys = scalarKeys;
    }

    CacheInvalidator invalidator() {
        return invalidator;
    }

    FeedClock clock() {
        return clock;
    }

    boolean hasScalarKeys() {
        return scalarKeys != null;
    }

    Object identityOf(byte[] key) {
        return scalarKeys == null ? new ByteKey(key) : scalarKeys.decode(key);
    }

    /** Returns the result for a key, or null if there is none, it is too old, or one of its values has expired. */
    CachedRead find(Object identity, long maxAgeMillis) {
        CachedRead read = byIdentity.get(identity);
        if (read == null || !feed.isRunning()) {
            return null;
        }
        long now = clock.monotonicMillis();
        if (now - read.startedAtMillis >= maxAgeMillis || clock.clusterMillisAt(now) >= read.deadline) {
            return null;
        }
        if (!read.referenced) {
            read.referenced = true;
        }
        return read;
    }

    /**
     * Keeps the result of a read if the invalidator admits it. An earlier result is evicted in any case, because the
     * caller may have seen a newer state.
     *
     * @param stamp the key's stamp when the read began
     */
    void offer(byte[] key, ReadResult result, long stamp, long startedAtMillis) {
        CachedRead read = new CachedRead(
                new ByteKey(key), identityOf(key), invalidator.partitionOf(key), result, startedAtMillis);
        synchronized (this) {
            if (!invalidator.admits(key, stamp, result)) {
                evict(key);
                return;
            }
            if (byAge.size() >= capacity && !byAge.containsKey(read.key)) {
                evictOldestUnused();
            }
            byAge.put(read.key, read);
            byIdentity.put(read.identity, read);
        }
    }

    private void evictOldestUnused() {
        // Hits go on meanwhile, so the search ends after one round.
        for (int chances = byAge.size(); ; chances--) {
            CachedRead oldest = byAge.values().iterator().next();
            byAge.remove(oldest.key);
            if (!oldest.referenced || chances == 0) {
                byIdentity.remove(oldest.identity);
                return;
            }
            oldest.referenced = false;
            byAge.put(oldest.key, oldest);
        }
    }

    synchronized void evict(byte[] key) {
        CachedRead read = byAge.remove(new ByteKey(key));
        if (read != null) {
            byIdentity.remove(read.identity);
        }
    }

    synchronized void evictPartition(int partition) {
        byAge.values().removeIf(read -> read.partition == partition && byIdentity.remove(read.identity) != null);
    }

    synchronized void clear() {
        byAge.clear();
        byIdentity.clear();
    }
}
