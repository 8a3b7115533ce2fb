package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine;
import io.whorl.core.spi.StorageException;
import io.whorl.core.spi.StorageException.StorageErrorType;
import io.whorl.core.spi.ValuePrefix;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.storage.ByteTree.TreeCursor;
import java.util.Arrays;
import java.util.Objects;

/**
 * An in-memory {@link StorageEngine} for nodes without a data directory. No data survives {@link #close} or the end of
 * the process, so {@link #sync} succeeds immediately, on the calling thread.
 *
 * <p>Each batch creates a new version of all four spaces and publishes it with one volatile write. As a result, readers
 * never block, a scan sees one version and therefore only whole batches, and snapshots are free. Concurrent skip lists
 * would make point reads somewhat faster, but would need either a lock around every batch and scan or a version number
 * in every entry. Writers are mutually exclusive, which is acceptable because a node writes from only a few lanes.
 */
public final class HeapStorageEngine implements StorageEngine {
    private static final Space[] SPACES = Space.values();

    /** The tree of each space, indexed by ordinal. The array is never modified after publication. Null once closed. */
    private volatile ByteTree[] version;

    /** Creates an empty engine. */
    public HeapStorageEngine() {
        ByteTree[] first = new ByteTree[SPACES.length];
        Arrays.fill(first, ByteTree.empty());
        version = first;
    }

    /** Returns an independent engine that starts with the entries of this one. Takes constant time. */
    public HeapStorageEngine copy() {
        HeapStorageEngine copy = new HeapStorageEngine();
        copy.version = current();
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
        for (BatchOperation change : batch.changes()) {
            if (change instanceof WriteBatch.PutEntry put) {
                int space = put.space().ordinal();
                next[space] = next[space].put(put.key(), put.value());
            } else if (change instanceof WriteBatch.DeleteEntry delete) {
                int space = delete.space().ordinal();
                next[space] = next[space].remove(delete.key());
            } else if (change instanceof WriteBatch.DeleteRange range) {
                int space = range.space().ordinal();
                next[space] = next[space].removeRange(range.from(), range.to());
            }
        }
        version = next;
    }

    @Override
    public void sync(SyncCallback completion) {
        current();
        completion.onSuccess();
    }

    @Override
    public synchronized void close() {
        version = null;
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
