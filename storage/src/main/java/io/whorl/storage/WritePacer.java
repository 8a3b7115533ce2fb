package io.whorl.storage;

import java.util.function.BooleanSupplier;

/**
 * Slows writes down while the compactions that are due exceed the spare disk space. Fast overwrites would otherwise fill
 * the disk with obsolete values, and let level 0 grow until its compaction does not fit. RocksDB's own limits ignore the
 * free space.
 *
 * <p>The rate is 50 MB/s when the two sizes are equal, and falls in proportion to no less than 2 MB/s. Slower writers
 * wait only in {@link #holdWhile}. Thread-safe: concurrent writers wait for the same instant.
 */
final class WritePacer {
    private static final long MIN_NANOS_PER_BYTE = 20;
    private static final long MAX_NANOS_PER_BYTE = 500;

    /** A waiting lane serves no reads either. */
    private static final long MAX_PAUSE_NANOS = 500_000_000;

    private static final long MAX_HOLD_NANOS = 3_000_000_000L;
    private static final long HOLD_STEP_NANOS = 10_000_000L;

    private volatile long pacedAt = System.nanoTime();

    /** Waits until the bytes that were written since the previous call have taken their time. */
    void pace(long writtenBytes, long backlogBytes, long spareBytes) {
        long deadline = pacedAt + nanosFor(writtenBytes, backlogBytes, spareBytes);
        for (long left = deadline - System.nanoTime(); left > 0; left = deadline - System.nanoTime()) {
            CloseGuard.pause(this, left);
        }
        pacedAt = System.nanoTime();
    }

    /** Waits for a limited time while the condition holds. No rate is low enough if compactions get hardly any CPU or I/O. */
    void holdWhile(BooleanSupplier isTooFarBehind) {
        long startedAt = System.nanoTime();
        while (isTooFarBehind.getAsBoolean() && System.nanoTime() - startedAt < MAX_HOLD_NANOS) {
            CloseGuard.pause(this, HOLD_STEP_NANOS);
        }
    }

    static long nanosFor(long writtenBytes, long backlogBytes, long spareBytes) {
        if (backlogBytes <= spareBytes) {
            return 0;
        }
        long perByte = Math.min(MAX_NANOS_PER_BYTE, MIN_NANOS_PER_BYTE * backlogBytes / Math.max(1, spareBytes));
        return Math.min(MAX_PAUSE_NANOS, writtenBytes * perByte);
    }
}
