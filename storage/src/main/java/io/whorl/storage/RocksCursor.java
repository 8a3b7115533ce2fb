package io.whorl.storage;

import io.whorl.core.spi.StorageEngine.Cursor;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.ValuePrefix;
import io.whorl.storage.directory.StorageErrorTranslator;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * A cursor over a column family. The underlying RocksDB iterator reads from a snapshot that is taken when the iterator
 * is created.
 *
 * <p>Every method runs inside the engine's {@link CloseGuard}. If the engine closes while a cursor is open, the engine
 * frees the cursor after all threads have left the guard. A cursor is therefore freed either by its user or by the
 * engine, never by both.
 */
final class RocksCursor implements Cursor {
    /** The read-ahead size for one-time scans, which would otherwise read files block by block. */
    private static final long READ_AHEAD_BYTES = 64 << 10;

    private static final byte[] NO_BYTES = {};

    /** The direction of a cursor, and its use of the block cache. */
    enum ScanMode {
        ASCENDING,
        /** Does not add the blocks that it reads to the cache. */
        ASCENDING_ONCE,
        DESCENDING
    }

    private final RocksDB db;
    private final boolean descending;
    private final CloseGuard guard;
    private final StorageErrorTranslator errors;
    private final Set<RocksCursor> openCursors;
    private final byte[] from;
    private final Slice lowerBound;
    private final Slice upperBound;
    private final ReadOptions options;
    private final RocksIterator iterator;
    private boolean started;
    private boolean valid;
    private boolean closed;

    /**
     * Must be called inside the guard. The cursor adds itself to {@code openCursors} and stays there until it is freed.
     */
    RocksCursor(
            RocksDB db,
            ColumnFamilyHandle family,
            byte[] from,
            byte[] to,
            ScanMode mode,
            CloseGuard guard,
            StorageErrorTranslator errors,
            Set<RocksCursor> openCursors) {
        this.db = db;
        this.descending = mode == ScanMode.DESCENDING;
        this.guard = guard;
        this.errors = errors;
        this.openCursors = openCursors;
        this.from = Objects.requireNonNull(
                        from, "from must not be null; pass an empty array to scan from the first key")
                .clone();
        // RocksDB's behavior is undefined for an upper bound below the start. An empty range therefore gets no bound,
        // and its iterator is never positioned.
        boolean empty = to != null && Arrays.compareUnsigned(from, to) >= 0;
        this.started = empty;
        this.upperBound = to == null || empty ? null : new Slice(to);
        this.lowerBound = descending && from.length > 0 ? new Slice(from) : null;
        this.options = new ReadOptions();
        if (mode == ScanMode.ASCENDING_ONCE) {
            options.setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES);
        }
        if (upperBound != null) {
            options.setIterateUpperBound(upperBound);
        }
        if (lowerBound != null) {
            options.setIterateLowerBound(lowerBound);
        }
        this.iterator = db.newIterator(family, options);
        openCursors.add(this);
    }

    @Override
    public boolean next() {
        int stripe = enter();
        try {
            if (!started) {
                started = true;
                seekFirstEntry();
            } else if (valid && descending) {
                iterator.prev();
            } else if (valid) {
                iterator.next();
            } else {
                return false;
            }
            valid = iterator.isValid();
            if (!valid) {
                // An iterator that hits corruption looks exhausted. Only its status reveals the error.
                iterator.status();
            }
            return valid;
        } catch (RocksDBException e) {
            throw errors.translate("scanning", e);
        } finally {
            guard.exit(stripe);
        }
    }

    private void seekFirstEntry() {
        if (descending) {
            iterator.seekToLast(); // which respects the upper bound
        } else {
            iterator.seek(from);
        }
    }

    @Override
    public byte[] key() {
        int stripe = enter();
        try {
            requireValid();
            return iterator.key();
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public byte[] value() {
        int stripe = enter();
        try {
            requireValid();
            return iterator.value();
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public ValuePrefix valuePrefix() {
        int stripe = enter();
        try {
            requireValid();
            byte[] start = new byte[ValuePrefix.MAX_BYTES];
            return ValuePrefix.copyOf(start, iterator.value(start));
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public int valueLength() {
        int stripe = enter();
        try {
            requireValid();
            return iterator.value(NO_BYTES); // copies what fits, and returns the whole length
        } finally {
            guard.exit(stripe);
        }
    }

    /** Returns RocksDB's counter for the calling thread, which is why its handle is not kept between calls. */
    @Override
    public long tombstonesSkipped() {
        int stripe = enter();
        try {
            return db.getPerfContext().getInternalDeleteSkippedCount();
        } finally {
            guard.exit(stripe);
        }
    }

    @Override
    public void close() {
        int stripe = guard.tryEnter();
        if (stripe < 0) {
            // The engine is closing, and frees this cursor or has already done so.
            return;
        }
        try {
            if (!closed) {
                free();
            }
        } finally {
            guard.exit(stripe);
        }
    }

    /** Frees the native objects. Called inside the guard, or by the engine after it has closed the guard. */
    void free() {
        closed = true;
        openCursors.remove(this);
        iterator.close();
        options.close();
        if (upperBound != null) {
            upperBound.close();
        }
        if (lowerBound != null) {
            lowerBound.close();
        }
    }

    /** Throws a {@link StorageException} of kind {@code CLOSED} if the cursor or its engine is closed. */
    void requireOpen() {
        guard.exit(enter());
    }

    private int enter() {
        int stripe = guard.enter();
        if (closed) {
            guard.exit(stripe);
            throw new StorageException(StorageErrorType.CLOSED, "the cursor is closed; start a new scan");
        }
        return stripe;
    }

    private void requireValid() {
        if (!valid) {
            throw new IllegalStateException(
                    "the cursor has no current entry: next() was not called, or returned false");
        }
    }
}
