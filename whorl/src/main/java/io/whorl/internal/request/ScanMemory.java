package io.whorl.internal.request;

import io.whorl.core.meter.MemoryAccount;
import io.whorl.internal.platform.Platform;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Charges what the scans of one node or client remember between their pages to the streams' share of the
 * {@link MemoryAccount}. Thread-safe.
 *
 * <p>An application may abandon a scan without notice, so waiting for memory could last for ever. At the limit, the scan
 * that has been idle for the longest time loses its state instead.
 */
public final class ScanMemory {
    /** A scan may hold this much without a charge, so that large scans do not harm small ones. */
    private static final long FREE_BYTES = 64 << 10;

    /** Leaves half of the streams' share to change streams. */
    private static final int HEAP_DIVISOR = 16;

    private final Platform platform;
    private final MemoryAccount memory;
    private final long maxBytes;

    /** The least recently used comes first. */
    private final List<ScanCharge> charges = new ArrayList<>();

    private long chargedBytes;

    /** What one scan remembers. */
    public interface EvictableState {
        /** Frees the memory. Called on any thread. */
        void evict();
    }

    private record ScanCharge(WeakReference<EvictableState> state, long bytes) {}

    public ScanMemory(Platform platform, MemoryAccount memory, long maxHeapBytes) {
        this.platform = platform;
        this.memory = memory;
        this.maxBytes = maxHeapBytes / HEAP_DIVISOR;
    }

    /** Returns the limit for all scans together. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Replaces a state's charge, and evicts states until all fit. The caller must not hold a lock that an eviction takes. */
    public synchronized void charge(EvictableState state, long bytes) {
        for (int i = charges.size() - 1; i >= 0; i--) {
            EvictableState charged = charges.get(i).state().get();
            if (charged == null || charged == state) {
                add(-charges.remove(i).bytes());
            }
        }
        if (bytes <= FREE_BYTES) {
            return;
        }
        charges.add(new ScanCharge(platform.newWeakReference(state), bytes));
        add(bytes);
        while (!charges.isEmpty() && (chargedBytes > maxBytes || !memory.admitsStreamBytes(0))) {
            ScanCharge oldest = charges.remove(0);
            add(-oldest.bytes());
            Optional.ofNullable(oldest.state().get()).ifPresent(EvictableState::evict);
        }
    }

    private void add(long deltaBytes) {
        chargedBytes += deltaBytes;
        memory.addStreamBytes(deltaBytes);
    }
}
