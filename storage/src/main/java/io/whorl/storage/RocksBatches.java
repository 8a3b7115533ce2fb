package io.whorl.storage;

import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.spi.WriteBatch.DeleteEntry;
import io.whorl.core.spi.WriteBatch.DeleteRange;
import io.whorl.core.spi.WriteBatch.PutEntry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Translates changes into RocksDB's native batches. Thread-safe.
 *
 * <p>RocksDB needs a value in one piece, so the parts of a {@link PutEntry} are joined in a direct buffer, which RocksDB
 * reads in place. An array would cost two copies instead of one: the first to join the parts, and the second to pass
 * through JNI. An array is used only if the entry is too large for the buffer, or another thread is using the buffer.
 */
final class RocksBatches {
    static final int MAX_BUFFERED_KEY_BYTES = 2 << 10;
    static final int MAX_BUFFERED_VALUE_BYTES = 128 << 10;

    /** The bytes that a native batch needs for its header, and at most for each change besides its key and value. */
    private static final int OVERHEAD_BYTES = 12;

    private final RocksHandles rocks;
    private final ReentrantLock buffers = new ReentrantLock();
    private final ByteBuffer key = ByteBuffer.allocateDirect(MAX_BUFFERED_KEY_BYTES);
    private final ByteBuffer value = ByteBuffer.allocateDirect(MAX_BUFFERED_VALUE_BYTES);

    RocksBatches(RocksHandles rocks) {
        this.rocks = rocks;
    }

    /** Returns an empty batch with enough capacity for the puts among the changes. The caller must close it. */
    WriteBatch newBatch(List<BatchOperation> changes) {
        long bytes = OVERHEAD_BYTES;
        for (int i = 0; i < changes.size(); i++) {
            bytes += OVERHEAD_BYTES;
            bytes += changes.get(i) instanceof PutEntry put ? (long) put.keyLength() + put.valueLength() : 0;
        }
        return new WriteBatch((int) Math.min(Integer.MAX_VALUE, bytes));
    }

    /** Adds changes to a batch. Returns false if they change nothing. */
    boolean addAll(WriteBatch batch, List<BatchOperation> changes) throws RocksDBException {
        boolean added = false;
        for (int i = 0; i < changes.size(); i++) {
            added |= add(batch, changes.get(i));
        }
        return added;
    }

    /** Adds a change to a batch. Returns false for a range without keys, which RocksDB would reject if it is inverted. */
    boolean add(WriteBatch batch, BatchOperation change) throws RocksDBException {
        ColumnFamilyHandle family = rocks.family(change.space());
        if (change instanceof PutEntry put) {
            put(batch, family, put);
        } else if (change instanceof DeleteEntry delete) {
            batch.delete(family, delete.key());
        } else if (change instanceof DeleteRange range && Arrays.compareUnsigned(range.from(), range.to()) < 0) {
            batch.deleteRange(family, range.from(), range.to());
        } else {
            return false;
        }
        return true;
    }

    private void put(WriteBatch batch, ColumnFamilyHandle family, PutEntry put) throws RocksDBException {
        boolean fits = put.keyLength() <= key.capacity() && put.valueLength() <= value.capacity();
        if (!fits || !buffers.tryLock()) {
            batch.put(family, put.key(), put.value());
            return;
        }
        try {
            key.clear().put(put.key());
            put.copyValue(value.clear());
            batch.put(family, key.flip(), value.flip());
        } finally {
            buffers.unlock();
        }
    }
}
