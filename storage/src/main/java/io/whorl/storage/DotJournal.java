package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine.Cursor;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.spi.WriteBatch.BatchOperation;
import io.whorl.core.version.ByteReader;
import io.whorl.storage.files.JournalPage;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Keeps the short-lived entries of {@link Space#DOTS} out of RocksDB's sorted tables. Every write creates such an
 * entry, which is deleted unread a few seconds later, once all replica nodes have the write. Inserting the entry in
 * sorted order costs nearly as much as inserting the record.
 *
 * <p>Instead, all changes that a batch makes to that space are encoded as one {@link JournalPage}, which is stored in
 * the same batch under a monotonically increasing key. An in-memory index ({@link JournalIndex}) holds the net effect
 * of the pages, and readers see that index merged over the space's own column family. When the journal exceeds its size
 * limit, a single batch deletes the oldest pages and moves their live entries into the column family.
 *
 * <p>The journal is invisible to users of the engine, even after a crash, because:
 * <ol>
 *   <li>A page is part of its batch, so a prefix of the batches contains exactly the pages of that prefix.
 *   <li>A journal entry is always newer than a column family entry with the same key, because pages are deleted oldest
 *       first.
 *   <li>A delete is also applied to the column family, unless that is known to be empty. The delete therefore remains
 *       in effect when its page is dropped.
 * </ol>
 *
 * <p>Batches that only add entries run concurrently under the read lock, and their pages are indexed lazily. So do
 * lookups that the index can answer. All other operations hold the write lock.
 */
final class DotJournal {

    /** The approximate heap overhead of a page, in addition to its bytes. */
    private static final int PAGE_OVERHEAD_BYTES = 48;

    /**
     * The journal is truncated by this fraction (1/n) of its limit at a time, because each truncation blocks writers.
     */
    private static final int TRUNCATION_STEPS = 16;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final RocksHandles rocks;
    private final RocksBatches batches;
    private final StallAwareWriter writer;
    private final long maxBytes;
    private final ReadWriteLock lock = new ReentrantReadWriteLock(true);

    /** Guarded like {@link #pendingPages}. */
    private final JournalIndex index = new JournalIndex();

    /** The stored pages that are not indexed yet. Guarded by the write lock, or by the read lock and its own monitor. */
    private final List<JournalPage> pendingPages = new ArrayList<>();

    /** The position of the next page. Positions are measured in bytes. */
    private final AtomicLong end = new AtomicLong();

    /** The position before which all pages have been deleted. */
    private volatile long start;

    private volatile boolean enabled;
    private boolean familyIsEmpty;

    /**
     * Replays the pages that a crash has left. If there are any, the journal is enabled at once; otherwise it stays
     * disabled until {@link #enable} is called.
     *
     * @param maxBytes the maximum size of the journal in bytes, both on disk and on the heap
     * @throws io.whorl.core.version.MalformedBytesException if a page is corrupt
     */
    DotJournal(RocksHandles rocks, StallAwareWriter writer, long maxBytes) throws RocksDBException {
        this.rocks = rocks;
        this.batches = new RocksBatches(rocks);
        this.writer = writer;
        this.maxBytes = maxBytes;
        try (RocksIterator pages = rocks.db().newIterator(rocks.journal())) {
            for (pages.seekToFirst(); pages.isValid(); pages.next()) {
                JournalPage page = new JournalPage(new ByteReader(pages.key()).i64(), pages.value());
                page.replay(index::put, index::remove);
                start = enabled ? start : page.position();
                end.set(page.position() + page.bytes().length + PAGE_OVERHEAD_BYTES);
                enabled = true;
            }
            pages.status();
        }
    }

    /** Enables the journal for all later batches. */
    void enable() {
        if (!enabled) {
            lock.writeLock().lock();
            try {
                familyIsEmpty = isFamilyEmpty();
                enabled = true;
            } finally {
                lock.writeLock().unlock();
            }
        }
    }

    private boolean isFamilyEmpty() {
        try (RocksIterator entries = rocks.db().newIterator(rocks.family(Space.DOTS))) {
            entries.seekToFirst();
            entries.status();
            return !entries.isValid();
        } catch (RocksDBException e) {
            return false; // The error surfaces again when a replica reads the corrupt range.
        }
    }

    /** Stores a batch, which may change any spaces. */
    void apply(List<BatchOperation> changes) throws RocksDBException {
        int entries = 0;
        int otherDotChanges = 0;
        for (int i = 0; i < changes.size(); i++) {
            BatchOperation change = changes.get(i);
            if (JournalPage.isEntry(change)) {
                entries++;
            } else if (change.space() == Space.DOTS) {
                otherDotChanges++;
            }
        }
        if (entries + otherDotChanges == 0) {
            writeWithoutPage(changes);
            return;
        }
        if (entries > 0 && end.get() - start > maxBytes) {
            // Truncate before the write, because nothing may fail once the batch is stored. Skip this for a batch that
            // only deletes, because such a batch frees space.
            truncateBefore(end.get() - maxBytes + maxBytes / TRUNCATION_STEPS);
        }
        Lock requiredLock = otherDotChanges == 0 ? lock.readLock() : lock.writeLock();
        requiredLock.lock();
        try {
            if (enabled) {
                writeWithPage(changes);
            } else {
                writeWithoutPage(changes);
            }
            if (otherDotChanges > 0) {
                indexPendingPages(); // releases the pages whose entries have all been deleted
            }
        } finally {
            requiredLock.unlock();
        }
    }

    private void writeWithoutPage(List<BatchOperation> changes) throws RocksDBException {
        try (org.rocksdb.WriteBatch batch = batches.newBatch(changes)) {
            if (batches.addAll(batch, changes)) {
                writer.write(batch);
            }
        }
    }

    private void writeWithPage(List<BatchOperation> changes) throws RocksDBException {
        byte[] bytes = JournalPage.encode(changes);
        JournalPage page = new JournalPage(end.getAndAdd(bytes.length + PAGE_OVERHEAD_BYTES), bytes);
        try (org.rocksdb.WriteBatch batch = batches.newBatch(changes)) {
            for (int i = 0; i < changes.size(); i++) {
                BatchOperation change = changes.get(i);
                boolean isPut = change instanceof WriteBatch.PutEntry;
                if (!JournalPage.includes(change) || (!isPut && !familyIsEmpty)) {
                    batches.add(batch, change);
                    if (isPut && change.space() == Space.DOTS) {
                        familyIsEmpty = false;
                    }
                }
            }
            batch.put(rocks.journal(), key(page.position()), bytes);
            writer.write(batch);
        }
        synchronized (pendingPages) {
            pendingPages.add(page);
        }
    }

    private static byte[] key(long position) {
        byte[] key = new byte[Long.BYTES];
        LONGS.set(key, 0, position);
        return key;
    }

    /** Indexes the pending pages by position, which is the order in which recovery would replay them. */
    private void indexPendingPages() {
        pendingPages.sort(Comparator.comparingLong(JournalPage::position));
        pendingPages.forEach(page -> page.replay(index::put, index::remove));
        pendingPages.clear();
    }

    /** Deletes all pages that exist at the time of the call, and moves their live entries into the column family. */
    void drain() throws RocksDBException {
        long last = end.get();
        while (start < last) {
            truncateBefore(Math.min(last, start + maxBytes / TRUNCATION_STEPS));
        }
    }

    private void truncateBefore(long position) throws RocksDBException {
        lock.writeLock().lock();
        try {

            if (position > start) {
                indexPendingPages();
                WriteBatch liveEntries = new WriteBatch();
                index.copyOlder(position, liveEntries);
                familyIsEmpty = liveEntries.isEmpty() && (familyIsEmpty || isFamilyEmpty());
                try (org.rocksdb.WriteBatch batch = batches.newBatch(liveEntries.changes())) {
                    batches.addAll(batch, liveEntries.changes());
                    batch.deleteRange(rocks.journal(), key(start), key(position));
                    writer.write(batch);
                }
                if (!liveEntries.isEmpty()) {
                    index.removeOlder(position);
                }
                start = position;
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Returns the value of a key, or null. Followers look up every recent entry, so such a lookup neither calls RocksDB
     * nor waits for the batches that other lanes are adding.
     */
    byte[] get(byte[] key) throws RocksDBException {
        lock.readLock().lock();
        try {
            byte[] recent = getIndexed(key);
            if (recent != null) {
                return recent;
            }
        } finally {
            lock.readLock().unlock();
        }
        // A batch in flight may have the key, and its other changes may be visible already.
        lock.writeLock().lock();
        try {
            byte[] recent = getIndexed(key);
            return recent != null ? recent : rocks.db().get(rocks.family(Space.DOTS), rocks.readOptions(), key);
        } finally {
            lock.writeLock().unlock();
        }
    }

    private byte[] getIndexed(byte[] key) {
        synchronized (pendingPages) {
            if (!pendingPages.isEmpty()) {
                indexPendingPages();
            }
            return index.get(key);
        }
    }

    /**
     * Opens a cursor that merges the journal's entries with those of the column family.
     *
     * @param family opens a scan of the same range in the space's column family
     */
    Cursor scan(byte[] from, byte[] to, Supplier<RocksCursor> family) {
        lock.writeLock().lock();
        try {
            indexPendingPages();
            return index.mergeWith(family.get(), from, to);
        } finally {
            lock.writeLock().unlock();
        }
    }
}
