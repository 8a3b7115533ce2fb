package io.whorl.storage;

import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that one or more {@link HeapStorageEngine}s occupy. Thread-safe.
 *
 * <p>The last eighth of the limit is a reserve. Callers' writes are rejected when it is reached, while writes that other
 * nodes have accepted are still stored. Replicas that fill up together therefore stay equal, and can go on to remove
 * expired values, which requires that no write is missing.
 */
public final class HeapLimit {
    private static final int RESERVE_DIVISOR = 8;

    /** A tree node: a header, four references and a height, padded for references that are not compressed. */
    private static final int TREE_NODE_BYTES = 40;

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int ALIGNMENT = 8;

    /** The size that G1 chooses for the regions of this heap: 1/2048 of it, as a power of two from 1 to 32 MiB. */
    private static final long REGION_BYTES = Math.max(
            1 << 20,
            Math.min(32 << 20, 2 * Long.highestOneBit(Runtime.getRuntime().maxMemory() / 2048 - 1)));

    /** An array below this fraction of a region wastes little space at the region's end. */
    private static final int SMALL_ARRAY_DIVISOR = 16;

    private static final HeapLimit HALF_OF_THE_HEAP =
            new HeapLimit(Runtime.getRuntime().maxMemory() / 2);

    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();

    /** The size of the write that was rejected last. The limit counts as reached until such a write would fit. */
    private volatile long rejectedBytes;

    /** Creates a limit of the given number of bytes. */
    public HeapLimit(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the default limit, which all engines in this JVM share, because they share the heap. */
    public static HeapLimit shared() {
        return HALF_OF_THE_HEAP;
    }

    /** Returns the limit in bytes. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Returns the estimated heap that the engines occupy, in bytes. */
    public long usedBytes() {
        return used.get();
    }

    /** Returns the estimated heap that an entry occupies, or 0 if the value is null. */
    static long bytesOf(byte[] key, byte[] value) {
        return value == null ? 0 : TREE_NODE_BYTES + arrayBytes(key.length) + arrayBytes(value.length);
    }

    /**
     * Returns the heap that an array takes from a collector with regions. No array straddles two regions unless it has
     * them to itself, so a value of 1 MiB can take 2 MiB.
     */
    static long arrayBytes(long length) {
        long size = (ARRAY_HEADER_BYTES + length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
        if (size <= REGION_BYTES / SMALL_ARRAY_DIVISOR) {
            return size;
        }
        return size <= REGION_BYTES
                ? REGION_BYTES / (REGION_BYTES / size)
                : (size + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES;
    }

    /** Counts a change of the occupied heap, whatever the limit. */
    void add(long deltaBytes) {
        used.addAndGet(deltaBytes);
    }

    /** Counts the growth and returns true, unless it would exceed the limit. */
    boolean tryAdd(long growth) {
        if (used.addAndGet(growth) <= maxBytes || growth <= 0) {
            return true;
        }
        used.addAndGet(-growth);
        return false;
    }

    /** Returns true if a delete that frees nothing may be logged. Such deletes may exceed the limit by the reserve. */
    boolean admitsDelete() {
        return used.get() - reserveBytes() < maxBytes;
    }

    /** Returns true if a caller's write of this size leaves the reserve free. */
    boolean admitsWrite(long bytes) {
        return used.get() + bytes <= maxBytes - reserveBytes();
    }

    /** Returns true if callers' writes are accepted. */
    boolean hasSpace() {
        return admitsWrite(rejectedBytes);
    }

    /** Returns true if writes from other nodes are accepted. */
    boolean hasReserve() {
        return used.get() + rejectedBytes < maxBytes;
    }

    private long reserveBytes() {
        return maxBytes / RESERVE_DIVISOR;
    }

    /** Records that a write of this size was rejected, and returns the exception to throw. */
    StorageException reject(long bytes) {
        rejectedBytes = Math.min(bytes, reserveBytes() / 2);
        return new StorageException(
                StorageErrorType.FULL,
                "a write was rejected and not applied: the data in memory takes " + used.get()
                        + " bytes, and its limit is "
                        + maxBytes
                        + (this == HALF_OF_THE_HEAP ? " (half of the heap, for all nodes in this JVM)" : "")
                        + ", of which an eighth is reserved for replication; delete keys, bound buckets with maxBytes,"
                        + " raise maxInMemoryBytes, or set a dataDirectory");
    }
}
