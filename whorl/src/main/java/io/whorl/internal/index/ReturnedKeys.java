package io.whorl.internal.index;

import io.whorl.api.OverloadedException;
import io.whorl.core.meter.MemoryAccount;
import io.whorl.core.version.HybridTimestamp;
import io.whorl.internal.request.ScanMemory;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;

/**
 * The keys that one pass over a range of an index has returned. The pass skips their further entries without reading the
 * values. It would otherwise read an array once for each element, and would never end for a caller that moves each key to
 * a later term (the Halloween problem).
 *
 * <p>A range may have more keys than fit in the heap. A key is therefore kept as a 127-bit digest, in a table with linear
 * probing. Beyond {@link #ALL_KEYS_UP_TO}, only the keys that are likely to come again are added: those with further
 * entries, and those that were written during the pass. A key that is missing here costs a read, and is returned again
 * only if its term has moved.
 *
 * <p>A pass whose table has reached its limit, or was evicted from the {@link ScanMemory}, continues until it meets a key that
 * it may have returned before. Only a key that was written during the pass can be one.
 *
 * <p>Thread-safe, because a page that has timed out may still be running when the caller fetches it again.
 */
final class ReturnedKeys implements ScanMemory.EvictableState {
    /** This many keys take 4 MiB. */
    static final int ALL_KEYS_UP_TO = 100_000;

    private static final long MAX_TABLE_BYTES = 1 << 30;
    private static final int INITIAL_LONGS = 64;

    private final long startMillis;
    private final ScanMemory memory;
    private final long maxTableBytes;

    /** Null until a key is added, which a pass of one page never does. */
    private MessageDigest sha256;

    /** Two elements for each slot. The second is 0 in a free slot. */
    private long[] table = new long[INITIAL_LONGS];

    private int size;

    /** Whether keys are missing for lack of memory. */
    private boolean hasForgotten;

    ReturnedKeys(long startMillis, ScanMemory memory) {
        this.startMillis = startMillis;
        this.memory = memory;
        // A table that grows exists in both sizes for a moment.
        this.maxTableBytes = Math.min(MAX_TABLE_BYTES, memory.maxBytes() / 2);
    }

    /** Adds the keys of a page that is not the last. */
    void addAll(List<IndexMatch> matches) {
        matches.forEach(this::add);
        memory.charge(this, bytes());
    }

    /** Ends the charge, after the last page. */
    void release() {
        memory.charge(this, 0);
    }

    private synchronized long bytes() {
        return (long) table.length * Long.BYTES;
    }

    @Override
    public synchronized void evict() {
        table = new long[INITIAL_LONGS];
        size = 0;
        hasForgotten = true;
    }

    /** Throws if a page may repeat a key that was forgotten for lack of memory. */
    synchronized void requireNoRepetition(List<IndexMatch> matches) {
        if (hasForgotten && matches.stream().anyMatch(this::isWrittenDuringPass)) {
            throw new OverloadedException(
                    Duration.ofNanos(MemoryAccount.RETRY_NANOS),
                    "the query has met a key that was written since it began, and lacks the heap to remember whether it has returned that key. All queries together may take "
                            + memory.maxBytes()
                            + " bytes for their keys. Run fewer queries at once, narrow the range, read it with page(), or raise -Xmx");
        }
    }

    synchronized boolean contains(byte[] key) {
        if (size == 0) {
            return false;
        }
        ByteBuffer digest = digest(key);
        return table[slot(digest.getLong(), digest.getLong() | 1) + 1] != 0;
    }

    synchronized void add(IndexMatch match) {
        if ((size < ALL_KEYS_UP_TO || match.hasFurtherEntries() || isWrittenDuringPass(match)) && ensureCapacity()) {
            ByteBuffer digest = digest(match.key());
            put(digest.getLong(), digest.getLong() | 1);
        }
    }

    private boolean isWrittenDuringPass(IndexMatch match) {
        return HybridTimestamp.wallMillis(match.result().siblings().get(0).timestamp()) >= startMillis;
    }

    /** Doubles the table if 7/8 of its slots are used. Returns false if it is full and must not grow. */
    private boolean ensureCapacity() {
        if (size < table.length / 2 / 8 * 7) {
            return true;
        }
        if (hasForgotten || 2 * bytes() > maxTableBytes) {
            hasForgotten = true;
            return false;
        }
        long[] old = table;
        table = new long[2 * old.length];
        size = 0;
        for (int slot = 0; slot < old.length; slot += 2) {
            if (old[slot + 1] != 0) {
                put(old[slot], old[slot + 1]);
            }
        }
        return true;
    }

    private void put(long high, long low) {
        int slot = slot(high, low);
        size += table[slot + 1] == 0 ? 1 : 0;
        table[slot] = high;
        table[slot + 1] = low;
    }

    /** Returns the index of the digest, or of the free slot in which it belongs. */
    private int slot(long high, long low) {
        int mask = table.length - 2;
        int slot = (int) high & mask;
        while (table[slot + 1] != 0 && (table[slot] != high || table[slot + 1] != low)) {
            slot = (slot + 2) & mask;
        }
        return slot;
    }

    /** The hash is cryptographic, so that a chosen key cannot hide another one from a query. */
    private ByteBuffer digest(byte[] key) {
        if (sha256 == null) {
            try {
                sha256 = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java platform must provide SHA-256", e);
            }
        }
        return ByteBuffer.wrap(sha256.digest(key));
    }
}
