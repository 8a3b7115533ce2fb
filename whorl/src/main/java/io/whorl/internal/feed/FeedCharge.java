package io.whorl.internal.feed;

import io.whorl.core.meter.MemoryAccount;

/**
 * What one feed has charged to the {@link MemoryAccount}: results that wait for its thread, and changes that its listener
 * keeps for later. A feed may always hold a little, so that stuck subscribers do not stop the others. Thread-safe.
 */
public final class FeedCharge {
    private static final long MIN_BYTES = 64 << 10;
    private static final long MAX_KEPT_BYTES = 4 << 20;

    private final MemoryAccount memory;
    private long resultBytes;
    private long chargedBytes;
    private boolean closed;

    FeedCharge(MemoryAccount memory) {
        this.memory = memory;
    }

    /** Charges a result, or returns false if the feed has to discard it and ask again. */
    synchronized boolean tryAddResult(long bytes) {
        if (resultBytes >= MIN_BYTES && !memory.changes.admits(bytes)) {
            return false;
        }
        resultBytes += bytes;
        add(bytes);
        return true;
    }

    synchronized void removeResult(long bytes) {
        resultBytes -= bytes;
        add(-bytes);
    }

    /** Counts a change of what the listener keeps, whatever the limit. */
    public synchronized void add(long deltaBytes) {
        if (!closed) {
            chargedBytes += deltaBytes;
            memory.changes.charge(deltaBytes);
        }
    }

    /** Returns true if a listener that keeps this many bytes for one purpose must pause the feed. */
    public boolean isExceededBy(long keptBytes) {
        return keptBytes > MAX_KEPT_BYTES || (keptBytes > MIN_BYTES && !memory.changes.admits(0));
    }

    /** Releases everything, and ignores later changes. */
    synchronized void close() {
        add(-chargedBytes);
        closed = true;
    }
}
