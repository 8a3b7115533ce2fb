package io.whorl.internal.request;

import io.whorl.core.meter.MemoryAccount;
import io.whorl.core.meter.MemoryAccount.HeapShare;

/**
 * What an asynchronous bulk call has charged to the account, for its arguments and for the results that it has collected.
 * The application has asked for the whole call, however large, so only what other calls hold can make it fail. Thread-safe.
 */
final class BulkCharge {
    private final HeapShare memory;
    private long bytes;
    private boolean released;

    BulkCharge(MemoryAccount memory) {
        this.memory = memory.bulkCalls;
    }

    /** Charges further memory, or returns false if the call has to do without it. */
    synchronized boolean tryAdd(long addedBytes) {
        if (released || !memory.admits(-bytes)) {
            return false;
        }
        bytes += addedBytes;
        memory.charge(addedBytes);
        return true;
    }

    /** Releases everything. Repeated calls have no effect. */
    synchronized void release() {
        released = true;
        memory.release(bytes);
        bytes = 0;
    }
}
