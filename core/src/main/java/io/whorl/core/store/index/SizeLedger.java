package io.whorl.core.store.index;

import io.whorl.core.store.records.RecordPage;
import io.whorl.core.store.records.RecordPage.StoredRecord;
import io.whorl.core.store.records.StoredRecords;
import io.whorl.core.version.ByteKey;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The size of a replica of a bounded bucket, and its oldest keys. The ledger is only in memory, and a replica of an
 * unbounded bucket has none.
 *
 * <p>A <em>survey</em> reads the replica page by page. The first survey counts the records. Meanwhile the ledger follows
 * the changes to the keys that the survey has passed, and afterwards it follows all changes.
 *
 * <p>The ledger <em>lists</em> the keys that were written first and, separately, those that expire first
 * ({@link RankedKeys}). A small replica is listed completely, so a write needs no read. When evictions have nearly
 * emptied a list, another survey refills it. A large replica therefore costs a few bytes of heap for each key, and about
 * 40 sequential reads for each eviction.
 */
public final class SizeLedger {
    /** What a value takes in storage besides its bytes and its key: its dot, its timestamp and a checksum. */
    public static final int OVERHEAD_BYTES = 32;

    /** A list has room for one of this many keys, or for the minimum capacity if that is more. */
    private static final int KEYS_PER_LISTED_KEY = 32;

    /** The account in which the ledgers of one bucket add up. */
    public interface SizeAccount {
        /** Returns the bucket's bound. */
        long maxBytes();

        /** Returns how many keys a ledger may list, however small its replica is. */
        int minCapacity();

        /** Called when the number of keys with values has changed. */
        void onKeysChanged(long delta);

        /** Called when a write has changed the replica's size. The change may be staged. */
        void onWritten(long deltaBytes);

        /** Called when a survey, a rollback or a reset has changed the size. */
        void onCorrected(long deltaBytes);

        /** Called when the ledger has forgotten everything, and needs a survey to count the replica again. */
        void onReset();
    }

    /**
     * A key that has values. The natural order is the order of eviction.
     *
     * @param rank the timestamp of the newest value. It is the lowest possible one if the key exceeds the bound by
     *     itself, because keeping that key would displace all others. In the list of expiries it is the
     *     {@linkplain #expiryRank rank of the expiry}
     */
    public record ListedKey(byte[] key, long rank, long bytes) implements Comparable<ListedKey> {
        @Override
        public int compareTo(ListedKey other) {
            int order = Long.compare(rank, other.rank);
            return order != 0 ? order : Arrays.compareUnsigned(key, other.key);
        }
    }

    /** The entries of a key before a change are null if it was not in that list. */
    private record StagedChange(
            ByteKey key, ListedKey byAgeBefore, ListedKey byExpiryBefore, long bytesBefore, long bytesAfter) {}

    private final StoredRecords records;
    private final SizeAccount account;
    private final boolean expiresAsWholeRecord;
    private final RankedKeys byAge = new RankedKeys();
    private final RankedKeys byExpiry = new RankedKeys();
    private final List<StagedChange> staged = new ArrayList<>();
    private long bytes;
    private long keys;
    private boolean counted;
    private boolean surveying;

    /** The last key that the current survey has read; null if it has read none. */
    private byte[] surveyedUpTo;

    /**
     * @param expiresAsWholeRecord whether a record expires with its newest value, and not with the last one
     * @param empty true if the replica is known to have no records
     */
    public SizeLedger(StoredRecords records, SizeAccount account, boolean expiresAsWholeRecord, boolean empty) {
        this.records = records;
        this.account = account;
        this.expiresAsWholeRecord = expiresAsWholeRecord;
        this.counted = empty;
        this.surveying = !empty;
    }

    /** Returns the number of keys with values. It is too low until the first survey has ended. */
    public long keys() {
        return keys;
    }

    /** Returns the size of the keys with values. It is too low until the first survey has ended. */
    public long bytes() {
        return bytes;
    }

    /** Returns true if the first survey has ended. */
    public boolean isCounted() {
        return counted;
    }

    /**
     * Returns the listed keys in the order of eviction: those that have expired, and then the oldest. If the expired
     * keys are not all listed, it returns no others. Any change to the replica invalidates the iterator.
     *
     * @param now the cluster's time in wall milliseconds
     */
    public Iterator<ListedKey> inEvictionOrder(long now) {
        return new EvictionOrder(expiryRank(now));
    }

    private final class EvictionOrder implements Iterator<ListedKey> {
        private final long maxExpiredRank;
        private Iterator<ListedKey> source = byExpiry.iterator();
        private boolean pastExpired;

        /** Null at the end. */
        private ListedKey next;

        EvictionOrder(long maxExpiredRank) {
            this.maxExpiredRank = maxExpiredRank;
            advance();
        }

        @Override
        public boolean hasNext() {
            return next != null;
        }

        @Override
        public ListedKey next() {
            ListedKey current = next;
            if (current == null) {
                throw new NoSuchElementException();
            }
            advance();
            return current;
        }

        private void advance() {
            if (!pastExpired) {
                boolean anyExpired = next != null;
                next = source.hasNext() ? source.next() : null;
                if (isExpired(next)) {
                    return;
                }
                pastExpired = true;
                boolean moreMayHaveExpired = anyExpired && !byExpiry.isCompleteUpTo(maxExpiredRank);
                source = moreMayHaveExpired ? Collections.emptyIterator() : byAge.iterator();
            }
            do {
                next = source.hasNext() ? source.next() : null;
            } while (next != null && isExpired(byExpiry.get(new ByteKey(next.key))));
        }

        private boolean isExpired(ListedKey expiring) {
            return expiring != null && expiring.rank <= maxExpiredRank;
        }
    }

    /** Returns true if the replica has no keys but the listed ones. */
    public boolean listsAllKeys() {
        return !surveying && byAge.isComplete() && byExpiry.isComplete();
    }

    /** Returns true if the key is still listed, and has not been written since it was listed as given. */
    public boolean isCurrent(ListedKey listed) {
        ByteKey key = new ByteKey(listed.key);
        return hasRank(byAge.get(key), listed.rank) || hasRank(byExpiry.get(key), listed.rank);
    }

    private static boolean hasRank(ListedKey listed, long rank) {
        return listed != null && listed.rank == rank;
    }

    // ---- changes to the replica

    /**
     * Accounts for a record that is about to be stored.
     *
     * @param stored what the writer knows of the stored record; it may be empty or lack values if it was not read
     */
    public void onStore(byte[] key, Record stored, Record next) {
        boolean surveyed = !surveying || (surveyedUpTo != null && Arrays.compareUnsigned(key, surveyedUpTo) <= 0);
        if (!counted && !surveyed) {
            return;
        }
        ByteKey byteKey = new ByteKey(key);
        ListedKey listed = byAge.get(byteKey);
        long before;
        if (listed != null) {
            before = listed.bytes;
        } else if (surveyed && byAge.isComplete()) {
            before = 0;
        } else {
            before = bytesOf(key, !stored.isEmpty() && stored.isComplete() ? stored : records.get(key));
        }
        long after = bytesOf(key, next);
        staged.add(new StagedChange(byteKey, listed, byExpiry.get(byteKey), before, after));
        count(before, after);
        relist(byteKey, next, after);
        account.onWritten(after - before);
    }

    /** Called when the changes so far are stored. */
    public void committed() {
        staged.clear();
    }

    /** Reverts the changes since the last commit, which were not stored. */
    public void undo() {
        for (int i = staged.size() - 1; i >= 0; i--) {
            StagedChange change = staged.get(i);
            count(change.bytesAfter, change.bytesBefore);
            byAge.update(change.key, change.byAgeBefore, capacity());
            byExpiry.update(change.key, change.byExpiryBefore, capacity());
            account.onCorrected(change.bytesBefore - change.bytesAfter);
        }
        staged.clear();
    }

    /** Takes the replica out of the account. */
    public void close() {
        account.onKeysChanged(-keys);
        account.onCorrected(-bytes);
    }

    /** Forgets everything. The next survey counts the records again. */
    public void reset() {
        close();
        byAge.clear();
        byExpiry.clear();
        staged.clear();
        bytes = 0;
        keys = 0;
        counted = false;
        beginSurvey();
        account.onReset();
    }

    // ---- surveys

    /** Returns true if the replica has to be read before the ledger knows its size and its oldest keys. */
    public boolean needsSurvey() {
        return surveying || byAge.needsRefill(capacity()) || byExpiry.needsRefill(capacity());
    }

    /** Reads the next page of the survey. No change may be staged. */
    public void survey(int pageBytes) {
        if (!surveying) {
            beginSurvey();
        }
        RecordPage page = records.page(surveyedUpTo, Integer.MAX_VALUE, pageBytes);
        long before = bytes;
        for (StoredRecord entry : page.entries()) {
            long size = bytesOf(entry.key(), entry.record());
            if (size > 0) {
                if (!counted) {
                    count(0, size);
                }
                relist(new ByteKey(entry.key()), entry.record(), size);
            }
        }
        surveyedUpTo = page.upTo();
        surveying = surveyedUpTo != null;
        counted |= !surveying;
        account.onCorrected(bytes - before);
    }

    private void beginSurvey() {
        surveying = true;
        surveyedUpTo = null;
        byAge.beginRefill();
        byExpiry.beginRefill();
    }

    // ---- the count and the lists

    /** Returns the size that a record counts for. A record without values counts for nothing. */
    public static long bytesOf(byte[] key, Record record) {
        List<Sibling> siblings = record.siblings();
        long size = siblings.isEmpty() ? 0 : key.length;
        for (int i = 0; i < siblings.size(); i++) {
            size += OVERHEAD_BYTES + siblings.get(i).value().length;
        }
        return size;
    }

    private void count(long before, long after) {
        bytes += after - before;
        if ((before == 0) != (after == 0)) {
            long delta = after == 0 ? -1 : 1;
            keys += delta;
            account.onKeysChanged(delta);
        }
    }

    /** @param size 0 if the record has no values */
    private void relist(ByteKey key, Record record, long size) {
        ListedKey aged = null;
        ListedKey expiring = null;
        if (size > 0) {
            Sibling newest = record.newestFirst().get(0);
            aged = new ListedKey(key.bytes(), size > account.maxBytes() ? Long.MIN_VALUE : newest.timestamp(), size);
            long expiry = expiresAsWholeRecord ? newest.expiry() : lastExpiry(record.siblings());
            expiring = expiry == 0 ? null : new ListedKey(key.bytes(), expiryRank(expiry), size);
        }
        byAge.update(key, aged, capacity());
        byExpiry.update(key, expiring, capacity());
    }

    /** Returns when the last of the values expires, or 0 if one of them never does. */
    private static long lastExpiry(List<Sibling> siblings) {
        long last = 0;
        for (int i = 0; i < siblings.size(); i++) {
            long expiry = siblings.get(i).expiry();
            if (expiry == 0) {
                return 0;
            }
            last = Math.max(last, expiry);
        }
        return last;
    }

    /** Maps a time in wall milliseconds to a rank below all timestamps, so that expired keys are evicted first. */
    private static long expiryRank(long time) {
        return Long.MIN_VALUE + Math.max(0, time);
    }

    private long capacity() {
        return Math.max(account.minCapacity(), keys / KEYS_PER_LISTED_KEY);
    }
}
