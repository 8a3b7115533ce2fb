package io.whorl.internal.request;

import io.whorl.core.meter.MemoryAccount;

/**
 * What an asynchronous bulk call has charged to the account, for its arguments and for the results that it has collected.
 * The application has asked for the whole call, however large, so one call is charged with at most a quarter of the
 * requests' share, and does not reject its own requests. Thread-safe.
 */
final class BulkCharge {
    private final MemoryAccount memory;
    private final long maxBytes;
    private long bytes;
    private boolean released;

    BulkCharge(MemoryAccount memory) {
        this.memory = memory;
        this.maxBytes = memory.maxRequestBytes() / 4;
    }

    /** Charges further memory, or returns false if the call has to do without it. */
    synchronized boolean tryAdd(long addedBytes) {
        long added = released ? 0 : Math.min(addedBytes, maxBytes - bytes);
        if (!memory.admitsResult(added) || !memory.admitsRequest(added)) {
            return false;
        }
        bytes += added;
        memory.charge(added);
        return true;
    }

    /** Releases everything. Repeated calls have no effect. */
    synchronized void release() {
        released = true;
        memory.release(bytes);
        bytes = 0;
    }
}
