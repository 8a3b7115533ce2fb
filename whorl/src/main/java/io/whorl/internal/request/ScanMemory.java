package io.whorl.internal.request;

import io.whorl.core.meter.MemoryAccount;
import io.whorl.internal.platform.Platform;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Bounds what the scans of one node or client remember between their pages. The bound is independent of the
 * {@link MemoryAccount}, so that no backlog makes a scan fail. Thread-safe.
 *
 * <p>An application may abandon a scan without notice, so waiting for memory could last for ever. At the limit, the scan
 * that has been idle for the longest time loses its state instead.
 */
public final class ScanMemory {
    /** A scan may hold this much without a charge, so that large scans do not harm small ones. */
    private static final long FREE_BYTES = 64 << 10;

    private static final int HEAP_DIVISOR = 4;

    private final Platform platform;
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

    public ScanMemory(Platform platform, long maxHeapBytes) {
        this.platform = platform;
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
                chargedBytes -= charges.remove(i).bytes();
            }
        }
        if (bytes <= FREE_BYTES) {
            return;
        }
        charges.add(new ScanCharge(platform.newWeakReference(state), bytes));
        chargedBytes += bytes;
        while (chargedBytes > maxBytes) {
            ScanCharge oldest = charges.remove(0);
            chargedBytes -= oldest.bytes();
            Optional.ofNullable(oldest.state().get()).ifPresent(EvictableState::evict);
        }
    }
}
