package io.whorl.core.spi;

/**
 * Implemented by a {@link StorageEngine} that rejects callers before it rejects batches. The space in between is reserved
 * for writes that other nodes have accepted. While only the reserve is left, {@link StorageEngine#hasSpace} returns
 * false, although {@link StorageEngine#apply} succeeds. Both methods are cheap, and callable on any thread.
 */
public interface SpaceReserve {
    /**
     * Checks that a caller may write values of this size.
     *
     * @throws StorageException of kind FULL if only the reserve is left
     */
    void requireSpace(long valueBytes);

    /** Returns true if the reserve is not used up. */
    boolean hasReserve();
}
