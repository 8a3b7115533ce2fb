package io.whorl.core.spi;

/**
 * The memory limit of a {@link StorageEngine} that keeps its data on the heap.
 *
 * <p>Dot logs and the records of bounded buckets are <em>reclaimable</em>: they may use all free memory, and the node's
 * {@link Reclaimer} removes them when memory is short. They therefore count as free when a write is admitted.
 *
 * <p>The engine rejects callers before it rejects batches. The space in between is reserved for writes that other nodes
 * have accepted. While only the reserve is left, {@link StorageEngine#hasSpace} returns false, although
 * {@link StorageEngine#apply} succeeds. All methods are cheap, and callable on any thread.
 */
public interface SpaceReserve {
    /** Frees a node's reclaimable memory. Called on any thread, and must not block. */
    interface Reclaimer {
        /** Returns the size of the node's bounded buckets, as their bounds count it. */
        long evictableBytes();

        /** Returns the number of keys in the node's bounded buckets. */
        long evictableKeys();

        /** Called after each batch while memory is short, including the batches of nodes that share the limit. */
        void onShortage();
    }

    /** Sets the reclaimer, and replaces that of an earlier incarnation. */
    void setReclaimer(Reclaimer reclaimer);

    /**
     * Checks that a caller may write values of this size.
     *
     * @throws StorageException of kind FULL if only the reserve is left
     */
    void requireSpace(long valueBytes);

    /** Returns the heap that counts against the limit, including that of other nodes which share it. */
    long usedBytes();

    /** Returns true if the reserve is not used up. */
    boolean hasReserve();

    /** Returns true if the hints may grow by this size. */
    boolean admitsHint(long bytes);

    /** Returns true if callers will soon be rejected, although all reclaimable memory is freed. */
    boolean isNearlyFull();

    /** Returns true if memory is so short that the node has to reclaim some before it writes more. */
    boolean isCritical();

    /** Returns how many entries the node's dot logs may keep, or {@code Long.MAX_VALUE} if none has to be cut. */
    long maxLogEntries();

    /** Returns how much memory evictions have to free besides what cutting the logs frees; 0 or less if none. */
    long bytesToEvict();
}
