package io.whorl.core.handoff;

/**
 * The limits on the hints that a node stores, and the timing of their delivery.
 *
 * @param bytesPerTarget the maximum bytes of keys and hints for one target; default 256 MiB
 * @param bytes the maximum bytes for all targets together; default 1 GiB
 * @param interval the nanoseconds before a failed delivery is retried, plus up to 25% jitter. It doubles with each
 *     consecutive failure, up to a factor of 16. A batch times out after four intervals, and a large one
 *     later; default 1 s
 * @param delay the nanoseconds between storing a hint for a reachable target and sending it; default 100 ms
 * @param batchBytes the approximate maximum size of a batch for an idle receiver; default 256 KiB
 */
public record HintOptions(long bytesPerTarget, long bytes, long interval, long delay, int batchBytes) {
    private static final long MILLISECOND = 1_000_000L;

    /** The defaults. */
    public static final HintOptions DEFAULT =
            new HintOptions(256L << 20, 1L << 30, 1_000 * MILLISECOND, 100 * MILLISECOND, 256 << 10);

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if a value is not positive
     */
    public HintOptions {
        requirePositive(bytesPerTarget, "hintBytesPerTarget");
        requirePositive(bytes, "hintBytes");
        requirePositive(interval, "handoverInterval");
        requirePositive(delay, "handoverDelay");
        requirePositive(batchBytes, "handoverBatchBytes");
    }

    /** Returns a copy with the given size limits. */
    public HintOptions withBounds(long maxBytesPerTarget, long maxBytes) {
        return new HintOptions(maxBytesPerTarget, maxBytes, interval, delay, batchBytes);
    }

    private static void requirePositive(long value, String name) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive, but was " + value);
        }
    }
}
