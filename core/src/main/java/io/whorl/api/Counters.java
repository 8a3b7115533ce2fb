package io.whorl.api;

/**
 * Numbers to which every node can add at any time, also while the network is split: what is added at once all counts. Open them with
 * {@code Whorl.counters}. Safe for use by many threads.
 *
 * <p>All methods wait, and throw what those of {@link Bucket} throw. An {@link #add} whose outcome is unknown may have counted or not, so
 * repeating it may count twice. To count each event once, retries included, collect the events' ids instead.
 */
public interface Counters<K> {

    /** The name of the bucket that holds them. */
    String name();

    /** What the cluster has agreed on about that bucket. */
    BucketOptions options();

    /**
     * Adds to a counter, which begins at 0. Sums wrap like a {@code long}.
     *
     * @param delta how much; a negative number counts down
     * @throws WhorlException if too few nodes have acknowledged it in time; its outcome says whether it may have counted
     */
    void add(K key, long delta);

    /**
     * What a counter has come to; 0 if nobody has added to it since it was deleted or has expired.
     *
     * @throws WhorlException if too few nodes have answered in time
     */
    long get(K key);

    /**
     * Removes a counter. An add that begins after this call has returned counts from zero, through whichever node. A concurrent add may
     * survive, and with it all that was added through the same node before. The call needs half of the counter's replicas, whatever fallback
     * nodes are available.
     *
     * @throws WhorlException if too few nodes have acknowledged it in time; its outcome says whether it may have been done
     */
    void delete(K key);

    /** Lists the counters, and what each has come to. */
    default Scan<K, Long> scan() {
        throw new UnsupportedOperationException(getClass().getName() + " has no scans");
    }

    /** The same counters, read with these options. */
    Counters<K> with(ReadOptions options);

    /** The same counters, written with these options. A time to expire holds for the whole counter, from its last add on. */
    Counters<K> with(WriteOptions options);

    /** The same counters, with calls that do not wait. */
    AsyncCounters<K> async();
}
