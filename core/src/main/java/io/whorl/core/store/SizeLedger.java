package io.whorl.core.store;

import io.whorl.core.store.RecordPage.StoredRecord;
import io.whorl.core.version.Record;
import io.whorl.core.version.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The size of a replica of a bounded bucket, and its oldest keys. The ledger is only in memory, and a replica of an
 * unbounded bucket has none.
 *
 * <p>A <em>survey</em> reads the replica page by page. The first survey counts the records. Meanwhile the ledger follows
 * the changes to the keys that the survey has passed, and afterwards it follows all changes.
 *
 * <p>The ledger <em>lists</em> every key that was written before its <em>horizon</em>. A small replica is listed
 * completely, so a write needs no read. If the list outgrows its capacity, the newest key leaves it, and the horizon
 * moves back to that key. When evictions have nearly emptied the list, another survey refills it. A large replica
 * therefore costs a few bytes of heap for each key, and about 40 sequential reads for each eviction.
 */
public final class SizeLedger {
    /** What a value takes in storage besides its bytes and its key: its dot, its timestamp and a checksum. */
    public static final int OVERHEAD_BYTES = 32;

    /** The list has room for one of this many keys, or for the minimum capacity if that is more. */
    private static final int KEYS_PER_LISTED_KEY = 32;

    private static final int REFILL_DIVISOR = 4;
    private static final long NO_HORIZON = Long.MAX_VALUE;

    /** The account in which the ledgers of one bucket add up. */
    public interface SizeAccount {
        /** Returns the bucket's bound. */
        long maxBytes();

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
     * @param writtenAt the timestamp of the newest value. It is the lowest possible one if the key exceeds the bound by
     *     itself, because keeping that key would displace all others
     */
    public record ListedKey(byte[] key, long writtenAt, long bytes) implements Comparable<ListedKey> {
        @Override
        public int compareTo(ListedKey other) {
            int order = Long.compare(writtenAt, other.writtenAt);
            return order != 0 ? order : Arrays.compareUnsigned(key, other.key);
        }
    }

    /** @param listedBefore null if the key was not listed */
    private record StagedChange(ByteKey key, ListedKey listedBefore, long bytesBefore, long bytesAfter) {}

    private final StoredRecords records;
    private final SizeAccount account;
    private final int minCapacity;

    private final Map<ByteKey, ListedKey> byKey = new LinkedHashMap<>();

    private final NavigableSet<ListedKey> oldestFirst = new TreeSet<>();
    private final List<StagedChange> staged = new ArrayList<>();
    private long horizon = NO_HORIZON;
    private long bytes;
    private long keys;
    private boolean counted;
    private boolean surveying;

    /** The last key that the current survey has read; null if it has read none. */
    private byte[] surveyedUpTo;

    /** @param empty true if the replica is known to have no records */
    SizeLedger(StoredRecords records, SizeAccount account, int minCapacity, boolean empty) {
        this.records = records;
        this.account = account;
        this.minCapacity = minCapacity;
        this.counted = empty;
        this.surveying = !empty;
    }

    /** Returns the number of keys with values. It is too low until the first survey has ended. */
    public long keys() {
        return keys;
    }

    /** Returns true if the first survey has ended. */
    public boolean isCounted() {
        return counted;
    }

    /** Returns the listed keys, oldest first. Any change to the replica invalidates the iterator. */
    public Iterator<ListedKey> oldestFirst() {
        return oldestFirst.iterator();
    }

    /** Returns the oldest listed key, or null if none is listed. */
    public ListedKey oldest() {
        return oldestFirst.isEmpty() ? null : oldestFirst.first();
    }

    /** Returns true if the replica has no keys but the listed ones. */
    public boolean listsAllKeys() {
        return !surveying && horizon == NO_HORIZON;
    }

    /** Returns true if the key is still listed, and has not been written since it was listed as given. */
    public boolean isCurrent(ListedKey listed) {
        ListedKey current = byKey.get(new ByteKey(listed.key));
        return current != null && current.writtenAt == listed.writtenAt;
    }

    // ---- changes to the replica

    /**
     * Accounts for a record that is about to be stored.
     *
     * @param stored what the writer knows of the stored record; it may be empty or lack values if it was not read
     */
    void onStore(byte[] key, Record stored, Record next) {
        boolean surveyed = !surveying || (surveyedUpTo != null && Arrays.compareUnsigned(key, surveyedUpTo) <= 0);
        if (!counted && !surveyed) {
            return;
        }
        ByteKey byteKey = new ByteKey(key);
        ListedKey listed = byKey.get(byteKey);
        long before;
        if (listed != null) {
            before = listed.bytes;
        } else if (surveyed && horizon == NO_HORIZON) {
            before = 0;
        } else {
            before = bytesOf(key, !stored.isEmpty() && stored.isComplete() ? stored : records.get(key));
        }
        long after = bytesOf(key, next);
        staged.add(new StagedChange(byteKey, listed, before, after));
        count(before, after);
        relist(byteKey, after == 0 ? null : listing(key, next, after));
        account.onWritten(after - before);
    }

    /** Called when the changes so far are stored. */
    void committed() {
        staged.clear();
    }

    /** Reverts the changes since the last commit, which were not stored. */
    void undo() {
        for (int i = staged.size() - 1; i >= 0; i--) {
            StagedChange change = staged.get(i);
            count(change.bytesAfter, change.bytesBefore);
            relist(change.key, change.listedBefore);
            account.onCorrected(change.bytesBefore - change.bytesAfter);
        }
        staged.clear();
    }

    /** Takes the replica out of the account. */
    void close() {
        account.onCorrected(-bytes);
    }

    /** Forgets everything. The next survey counts the records again. */
    void reset() {
        close();
        byKey.clear();
        oldestFirst.clear();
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
        return surveying || (horizon != NO_HORIZON && oldestFirst.size() <= capacity() / REFILL_DIVISOR);
    }

    /** Reads the next page of the survey. No change may be staged. */
    public void survey(int pageBytes) {
        if (!surveying) {
            beginSurvey();
        }
        RecordPage page = records.page(surveyedUpTo, pageBytes);
        long before = bytes;
        for (StoredRecord entry : page.entries()) {
            long size = bytesOf(entry.key(), entry.record());
            if (size > 0) {
                if (!counted) {
                    count(0, size);
                }
                relist(new ByteKey(entry.key()), listing(entry.key(), entry.record(), size));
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
        horizon = NO_HORIZON;
    }

    // ---- the count and the list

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
        keys += Long.signum(after) - Long.signum(before);
    }

    private ListedKey listing(byte[] key, Record record, long size) {
        boolean oversized = size > account.maxBytes();
        return new ListedKey(
                key, oversized ? Long.MIN_VALUE : record.newestFirst().get(0).timestamp(), size);
    }

    /** @param listed null if the key has no values */
    private void relist(ByteKey key, ListedKey listed) {
        boolean belongs = listed != null && listed.writtenAt <= horizon;
        ListedKey previous = belongs ? byKey.put(key, listed) : byKey.remove(key);
        if (previous != null) {
            oldestFirst.remove(previous);
        }
        if (belongs) {
            oldestFirst.add(listed);
            if (oldestFirst.size() > capacity()) {
                ListedKey newest = oldestFirst.pollLast();
                byKey.remove(new ByteKey(newest.key));
                horizon = Math.min(horizon, Math.min(newest.writtenAt, NO_HORIZON - 1));
            }
        }
    }

    private long capacity() {
        return Math.max(minCapacity, keys / KEYS_PER_LISTED_KEY);
    }
}
