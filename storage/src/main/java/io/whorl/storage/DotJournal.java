package io.whorl.storage;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.StorageEngine.Cursor;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.ByteReader;
import io.whorl.core.version.ByteWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Keeps the short-lived entries of {@link Space#DOTS} out of RocksDB's sorted tables. Every write has such an entry, which is removed a few
 * seconds later, unread, when all holders have the write; sorting it in costs nearly as much as the record does.
 *
 * <p>So all that a batch does to that space is one {@link JournalPage}, stored with the rest of the batch, under a key that only grows. What
 * the pages add up to is kept in memory ({@link RecentDots}), and is laid over the space's own column family for whoever reads. When the
 * journal is too long, its oldest pages go, and what is left of their entries is put into the family, in one batch. Nobody who uses the
 * engine can tell, after a crash either:
 *
 * <ol>
 *   <li>A page is part of its batch, so a prefix of the batches has the pages of just that prefix.
 *   <li>An entry of the journal is newer than the family's of the same key, since pages go oldest first.
 *   <li>A removal is made in the family too, unless that is known to be empty. So it may go with its page.
 * </ol>
 *
 * <p>Batches that only add entries run side by side, and their pages are looked into when somebody needs that. All else is done alone.
 */
final class DotJournal {

    /** What a page takes in memory besides its bytes, about. */
    private static final int PAGE_OVERHEAD = 48;

    /** The journal goes in so many steps, since writers wait for each. */
    private static final int STEPS = 16;

    /** Hands changes to RocksDB, in one batch. */
    interface Writer {
        /** @param ofJournal changes of the journal's column family, whatever space they name */
        void write(List<WriteBatch.Change> changes, List<WriteBatch.Change> ofJournal) throws RocksDBException;
    }

    private final RocksHandles rocks;
    private final Writer writer;
    private final long longest;
    private final ReadWriteLock lock = new ReentrantReadWriteLock(true);
    private final RecentDots recent = new RecentDots();
    private final Queue<JournalPage> unread = new ConcurrentLinkedQueue<>();

    /** The position of the next page. Positions count bytes. */
    private final AtomicLong end = new AtomicLong();

    /** No page lies before it. */
    private volatile long start;

    private volatile boolean on;
    private boolean familyIsEmpty;

    /**
     * Reads the pages that a crash has left, and goes on with them; without any, nothing is kept here before {@link #begin}.
     *
     * @param longest how many bytes the journal may have, on disk and on the heap
     * @throws io.whorl.core.version.MalformedBytesException if a page is damaged
     */
    DotJournal(RocksHandles rocks, Writer writer, long longest) throws RocksDBException {
        this.rocks = rocks;
        this.writer = writer;
        this.longest = longest;
        try (RocksIterator pages = rocks.db().newIterator(rocks.journal())) {
            for (pages.seekToFirst(); pages.isValid(); pages.next()) {
                JournalPage page = new JournalPage(new ByteReader(pages.key()).i64(), pages.value());
                page.replay(recent);
                start = on ? start : page.position();
                end.set(page.position() + page.bytes().length + PAGE_OVERHEAD);
                on = true;
            }
            pages.status();
        }
    }

    /** Entries are kept here from now on. */
    void begin() {
        if (!on) {
            lock.writeLock().lock();
            try {
                familyIsEmpty = isFamilyEmpty();
                on = true;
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
            return false; // The replica that reads the damaged place is told.
        }
    }

    /** Stores a batch, whatever spaces it changes. */
    void apply(List<WriteBatch.Change> changes) throws RocksDBException {
        int entries = 0;
        int others = 0;
        for (WriteBatch.Change change : changes) {
            if (isEntry(change)) {
                entries++;
            } else if (change.space() == Space.DOTS) {
                others++;
            }
        }
        if (entries + others == 0) {
            writer.write(changes, List.of());
            return;
        }
        if (entries > 0 && end.get() - start > longest) {
            // Before the batch, since nothing may fail after it; and not for one that only removes, which makes space.
            removeBefore(end.get() - longest + longest / STEPS);
        }
        Lock needed = others == 0 ? lock.readLock() : lock.writeLock();
        needed.lock();
        try {
            if (on) {
                writeWithPage(changes, entries + others);
            } else {
                writer.write(changes, List.of());
            }
            if (others > 0) {
                readPages(); // so that those go whose entries are all removed
            }
        } finally {
            needed.unlock();
        }
    }

    private static boolean isEntry(WriteBatch.Change change) {
        return change instanceof WriteBatch.Put put
                && put.space() == Space.DOTS
                && put.key().length == JournalPage.KEY_BYTES;
    }

    private void writeWithPage(List<WriteBatch.Change> changes, int ofDots) throws RocksDBException {
        List<WriteBatch.Change> paged = new ArrayList<>(ofDots);
        List<WriteBatch.Change> direct = new ArrayList<>(changes.size() - ofDots);
        for (WriteBatch.Change change : changes) {
            if (change.space() != Space.DOTS) {
                direct.add(change);
            } else if (isEntry(change)) {
                paged.add(change);
            } else if (change instanceof WriteBatch.Put) {
                familyIsEmpty = false;
                direct.add(change);
            } else {
                paged.add(change);
                if (!familyIsEmpty) {
                    direct.add(change);
                }
            }
        }
        byte[] bytes = JournalPage.encode(paged);
        JournalPage page = new JournalPage(end.getAndAdd(bytes.length + PAGE_OVERHEAD), bytes);
        writer.write(direct, List.of(new WriteBatch.Put(Space.DOTS, key(page.position()), bytes)));
        unread.add(page);
    }

    private static byte[] key(long position) {
        return new ByteWriter(Long.BYTES).i64(position).finish();
    }

    /** In the order in which they would be read after a crash. */
    private void readPages() {
        List<JournalPage> pages = new ArrayList<>(unread);
        pages.sort(Comparator.comparingLong(JournalPage::position));
        pages.forEach(page -> page.replay(recent));
        unread.clear();
    }

    /** Lets all pages go that there are at this instant. */
    void empty() throws RocksDBException {
        long last = end.get();
        while (start < last) {
            removeBefore(Math.min(last, start + longest / STEPS));
        }
    }

    private void removeBefore(long cut) throws RocksDBException {
        lock.writeLock().lock();
        try {

            if (cut > start) {
                readPages();
                WriteBatch left = new WriteBatch();
                recent.copyOlder(cut, left);
                familyIsEmpty = left.isEmpty() && (familyIsEmpty || isFamilyEmpty());
                writer.write(left.changes(), List.of(new WriteBatch.DeleteRange(Space.DOTS, key(start), key(cut))));
                if (!left.isEmpty()) {
                    recent.removeOlder(cut);
                }
                start = cut;
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** @param family begins a scan of the same range in the space's column family */
    Cursor scan(byte[] from, byte[] to, Supplier<RocksCursor> family) {
        lock.writeLock().lock();
        try {
            readPages();
            return recent.over(family.get(), from, to);
        } finally {
            lock.writeLock().unlock();
        }
    }
}
