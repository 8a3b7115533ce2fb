package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.spi.WriteBatch.DeleteEntry;
import io.whorl.core.spi.WriteBatch.PutEntry;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RocksDBException;

/**
 * Estimates what a purge would free, from the uncompressed sizes of the entries that are deleted or overwritten. That costs a
 * read for each change, so it is done only on a full disk. Thread-safe.
 */
final class ObsoleteBytes {
    private static final byte[] NO_BYTES = {};

    private final RocksHandles rocks;
    private final AtomicLong total = new AtomicLong();
    private volatile boolean isMeasuring;

    ObsoleteBytes(RocksHandles rocks) {
        this.rocks = rocks;
    }

    void setMeasuring(boolean isMeasuring) {
        this.isMeasuring = isMeasuring;
    }

    long total() {
        return total.get();
    }

    /** Counts the entries that a batch is about to replace. */
    void count(List<BatchOperation> changes) {
        for (int i = 0; isMeasuring && i < changes.size(); i++) {
            if (changes.get(i) instanceof DeleteEntry delete) {
                total.addAndGet(storedBytes(delete.space(), delete.key()));
            } else if (changes.get(i) instanceof PutEntry put) {
                total.addAndGet(storedBytes(put.space(), put.key()));
            }
        }
    }

    private long storedBytes(Space space, byte[] key) {
        try {
            return key.length + Math.max(0, rocks.db().get(rocks.family(space), rocks.readOptions(), key, NO_BYTES));
        } catch (RocksDBException e) {
            return key.length; // A read of the replica or the next compaction reports the failure.
        }
    }
}
