package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.SpaceReserve;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.ValuePrefix;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.store.StoredSize;
import io.whorl.storage.ByteTree.TreeCursor;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * An in-memory {@link StorageEngine} for nodes without a data directory. No data survives {@link #close} or the end of
 * the process, so {@link #sync} succeeds immediately, on the calling thread.
 *
 * <p>Each batch creates a new version of all four spaces and publishes it with one volatile write. As a result, readers
 * never block, a scan sees one version and therefore only whole batches, and snapshots are free. Concurrent skip lists
 * would make point reads somewhat faster, but would need either a lock around every batch and scan or a version number
 * in every entry. Writers are mutually exclusive, which is acceptable because a node writes from only a few lanes.
 *
 * <p>An engine with a {@link HeapLimit} rejects batches at that limit, as a full disk does, except for deletes.
 */
public final class HeapStorageEngine implements StorageEngine, SpaceReserve {
    private static final Space[] SPACES = Space.values();

    /** The tree of each space, indexed by ordinal. The array is never modified after publication. Null once closed. */
    private volatile ByteTree[] version;

    private volatile HeapLimit limit = new HeapLimit(Long.MAX_VALUE);

    /** The estimated heap that the current version occupies. Guarded by this engine's monitor. */
    private long bytes;

    /** Creates an empty engine without a limit. */
    public HeapStorageEngine() {
        ByteTree[] first = new ByteTree[SPACES.length];
        Arrays.fill(first, ByteTree.empty());
        version = first;
    }

    /** Moves this engine's entries from its current limit to another, even if they exceed it. Returns this engine. */
    public synchronized HeapStorageEngine limitTo(HeapLimit other) {
        limit.add(-bytes);
        other.add(bytes);
        limit = other;
        return this;
    }

    /** Returns an independent engine without a limit that starts with the entries of this one. Takes constant time. */
    public synchronized HeapStorageEngine copy() {
        HeapStorageEngine copy = new HeapStorageEngine();
        copy.version = current();
        copy.bytes = bytes;
        copy.limit.add(bytes);
        return copy;
    }

    @Override
    public byte[] get(Space space, byte[] key) {
        return copy(current()[space.ordinal()].get(key));
    }

    @Override
    public ValuePrefix getPrefix(Space space, byte[] key) {
        byte[] value = current()[space.ordinal()].get(key);
        return value == null ? null : ValuePrefix.copyOf(value, value.length);
    }

    @Override
    public Cursor scanDescending(Space space, byte[] from, byte[] to) {
        Objects.requireNonNull(from, "from must not be null; pass an empty array to scan to the first key");
        return new HeapCursor(current()[space.ordinal()].descendingCursor(from.clone(), copy(to)));
    }

    @Override
    public Cursor scan(Space space, byte[] from, byte[] to) {
        Objects.requireNonNull(from, "from must not be null; pass an empty array to scan from the first key");
        return new HeapCursor(current()[space.ordinal()].cursor(from.clone(), copy(to)));
    }

    @Override
    public synchronized void apply(WriteBatch batch) {
        ByteTree[] next = current().clone();
        List<BatchOperation> changes = batch.changes();
        long growth = 0;
        for (int i = 0; i < changes.size(); i++) {
            growth += change(next, changes.get(i));
        }
        if (!limit.tryAdd(growth)) {
            if (!isAcceptedWhenFull(changes)) {
                throw limit.reject(growth);
            }
            limit.add(growth);
        }
        bytes += growth;
        version = next;
    }

    /** Replaces the tree that an operation changes. Returns the bytes by which it has grown. */
    private static long change(ByteTree[] trees, BatchOperation change) {
        int space = change.space().ordinal();
        ByteTree tree = trees[space];
        if (change instanceof WriteBatch.PutEntry put) {
            byte[] value = put.value();
            trees[space] = tree.put(put.key(), value);
            return HeapLimit.bytesOf(put.key(), value) - HeapLimit.bytesOf(put.key(), tree.get(put.key()));
        }
        if (change instanceof WriteBatch.DeleteEntry delete) {
            trees[space] = tree.remove(delete.key());
            return -HeapLimit.bytesOf(delete.key(), tree.get(delete.key()));
        }
        WriteBatch.DeleteRange range = (WriteBatch.DeleteRange) change;
        trees[space] = tree.removeRange(range.from(), range.to());
        long freed = 0;
        for (TreeCursor entries = tree.cursor(range.from(), range.to()); entries.next(); ) {
            freed += HeapLimit.bytesOf(entries.key(), entries.value());
        }
        return -freed;
    }

    /**
     * Returns true if a batch that grows the engine has only metadata and deletes. A delete adds a log entry, and may
     * leave a record without values, which together can be larger than what it removes.
     */
    private boolean isAcceptedWhenFull(List<BatchOperation> changes) {
        ByteTree records = current()[Space.RECORDS.ordinal()];
        boolean logs = false;
        boolean removes = false;
        for (BatchOperation change : changes) {
            if (change instanceof WriteBatch.PutEntry put && put.space() == Space.RECORDS) {
                byte[] before = records.get(put.key());
                boolean grows = before == null || before.length < put.value().length;
                if (grows && StoredSize.hasValue(put.value())) {
                    return false;
                }
                logs |= grows;
            } else if (change instanceof WriteBatch.PutEntry put && put.space() == Space.HINTS) {
                return false;
            } else if (change instanceof WriteBatch.PutEntry put) {
                logs |= put.space() == Space.DOTS;
            } else {
                removes |= change.space() == Space.RECORDS;
            }
        }
        return !logs || removes || limit.admitsDelete();
    }

    @Override
    public void requireSpace(long valueBytes) {
        long needed = HeapLimit.arrayBytes(valueBytes);
        if (!limit.admitsWrite(needed)) {
            throw limit.reject(needed);
        }
    }

    @Override
    public boolean hasSpace() {
        return limit.hasSpace();
    }

    @Override
    public boolean hasReserve() {
        return limit.hasReserve();
    }

    @Override
    public void sync(SyncCallback completion) {
        current();
        completion.onSuccess();
    }

    @Override
    public synchronized void close() {
        version = null;
        limit.add(-bytes);
        bytes = 0;
    }

    private ByteTree[] current() {
        ByteTree[] trees = version;
        if (trees == null) {
            throw new StorageException(
                    StorageErrorType.CLOSED, "the in-memory storage engine is closed; create a new one");
        }
        return trees;
    }

    private static byte[] copy(byte[] bytes) {
        return bytes == null ? null : bytes.clone();
    }

    private final class HeapCursor implements Cursor {
        private TreeCursor treeCursor;

        private HeapCursor(TreeCursor treeCursor) {
            this.treeCursor = treeCursor;
        }

        @Override
        public boolean next() {
            return treeCursor().next();
        }

        @Override
        public byte[] key() {
            return treeCursor().key().clone();
        }

        @Override
        public byte[] value() {
            return treeCursor().value().clone();
        }

        @Override
        public ValuePrefix valuePrefix() {
            byte[] value = treeCursor().value();
            return ValuePrefix.copyOf(value, value.length);
        }

        @Override
        public void close() {
            treeCursor = null;
        }

        private TreeCursor treeCursor() {
            current();
            if (treeCursor == null) {
                throw new StorageException(StorageErrorType.CLOSED, "the cursor is closed; start a new scan");
            }
            return treeCursor;
        }
    }
}
