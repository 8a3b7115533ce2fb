package io.whorl.internal.scan;

import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.internal.request.Encoding;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.RequestSender;
import java.util.Optional;

/**
 * What a {@link ScanHandle} needs of one kind of bucket. Immutable.
 *
 * @param <E> an entry as the replicas return it
 * @param <V> the value that the scan returns for an entry
 */
public interface ScanSource<K, E, V> {
    RequestDispatcher requests();

    /** Returns the id of the cluster, to which tokens are bound. */
    long cluster();

    BucketDefinition bucket();

    Encoding<K, ?> encoding();

    /** Returns the number of partitions of the cluster. */
    int partitions();

    /** Returns the timeout of one page. */
    long timeoutNanos();

    /** Returns the partition of an encoded key. */
    default int partitionOf(byte[] key) {
        return KeyHash.partition(bucket().hash(key), partitions());
    }

    /** Returns the part of the bounds whose keys start with an encoded prefix. */
    ScanBounds narrow(ScanBounds bounds, byte[] prefix);

    /**
     * Rejects a method that needs keys with an order, if the bucket's keys have none.
     *
     * @param method for example {@code "from()"}
     * @throws IllegalArgumentException if the keys are unordered
     */
    void requireOrderedKeys(String method);

    /** Returns the position at which a scan enters a partition. */
    ScanPosition start(ScanBounds bounds, int partition);

    /** Returns the position at which a scan continues once it has read a key. */
    ScanPosition behind(int partition, byte[] key, boolean descending);

    /** Returns a fetcher for one page of at most {@code limit} entries. */
    PageFetcher<E, ?> newFetcher(ScanBounds bounds, int limit, boolean withValues);

    /** Returns the request that continues a count, or empty if the keys can only be counted by listing them. */
    default Optional<RequestSender<PartialCount>> counter(ScanBounds bounds, PartialCount before) {
        return Optional.empty();
    }

    /** Returns the encoded key of an entry. */
    byte[] key(E entry);

    /** Decodes the value of an entry that was fetched with its value. */
    V value(E entry);
}
