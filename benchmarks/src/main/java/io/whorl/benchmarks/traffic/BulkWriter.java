package io.whorl.benchmarks.traffic;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Writes a range of keys in batches of about 1 MB, on three threads. */
public final class BulkWriter {
    private static final int THREADS = 3;
    private static final int BATCH_BYTES = 1_000_000;
    private static final int MAX_BATCH_KEYS = 1_000;

    private BulkWriter() {}

    /** Writes one batch, such as {@link AuditedBucket#insert}. */
    public interface BatchWrite {
        /** Writes a range of keys. The end is exclusive. */
        void write(int from, int to);
    }

    /** Writes the keys, and returns the duration in seconds. The end is exclusive. */
    public static double write(int from, int to, int valueBytes, BatchWrite batch) {
        int batchKeys = Math.max(1, Math.min(MAX_BATCH_KEYS, BATCH_BYTES / valueBytes));
        AtomicLong next = new AtomicLong(from);
        Runnable writer = () -> {
            for (long first = next.getAndAdd(batchKeys); first < to; first = next.getAndAdd(batchKeys)) {
                batch.write((int) first, (int) Math.min(to, first + batchKeys));
            }
        };
        long startNanos = System.nanoTime();
        CompletableFuture.allOf(Stream.generate(() ->
                                CompletableFuture.runAsync(writer, task -> new Thread(task, "bulk-writer").start()))
                        .limit(THREADS)
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
