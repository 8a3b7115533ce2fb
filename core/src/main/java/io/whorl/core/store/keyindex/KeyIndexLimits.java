package io.whorl.core.store.keyindex;

/**
 * Determines which replicas of a lane get a {@link KeyIndex}.
 *
 * @param maxBytes the heap that all indexes of the lane may use together; 0 for no indexes
 * @param minRecordBytes the average size of the records below which a replica has no index
 */
public record KeyIndexLimits(long maxBytes, int minRecordBytes) {
    /** Smaller records share RocksDB's blocks of 4 KiB or barely exceed them, and an iterator reads them fast enough. */
    private static final int DEFAULT_MIN_RECORD_BYTES = 8 << 10;

    /** No indexes. This suits a storage engine that can list keys without reading their values. */
    public static final KeyIndexLimits NONE = of(0);

    public KeyIndexLimits {
        if (maxBytes < 0 || minRecordBytes < 0) {
            throw new IllegalArgumentException("the limits of the key indexes must not be negative, but were "
                    + maxBytes + " bytes in all and " + minRecordBytes + " bytes per record");
        }
    }

    /** Returns the limits for RocksDB, with the given heap for one lane. */
    public static KeyIndexLimits of(long maxBytes) {
        return new KeyIndexLimits(maxBytes, DEFAULT_MIN_RECORD_BYTES);
    }
}
