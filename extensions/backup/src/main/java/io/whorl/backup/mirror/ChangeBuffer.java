package io.whorl.backup.mirror;

import io.whorl.internal.platform.Platform;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Collects the events of a stream while the previous batch is being written. It keeps only the latest state of each
 * key. When it is full, it blocks the stream's thread, which stops the stream and holds up nothing else.
 */
final class ChangeBuffer {
    private static final int MAX_KEYS = 1_000;
    private static final long MAX_BYTES = 4 << 20;
    private static final int MAX_PREDICATES = 64;

    private final Platform platform;
    private final Map<ByteBuffer, KeyCopy> copies = new LinkedHashMap<>();
    private final List<Predicate<ByteBuffer>> missed = new ArrayList<>();
    private final List<CompletableFuture<Boolean>> waiters = new ArrayList<>();
    private String token;
    private long bytes;
    private boolean closed;

    /** Whether the previous batch had changes. */
    private boolean isBusy;

    /**
     * Everything that has arrived since the previous batch.
     *
     * @param missed the keys whose changes may have been missed
     * @param waiters to be completed with true when the spare has this batch, or with false if the session ends first
     */
    record ChangeBatch(
            List<KeyCopy> copies,
            List<Predicate<ByteBuffer>> missed,
            Optional<String> token,
            List<CompletableFuture<Boolean>> waiters) {}

    ChangeBuffer(Platform platform) {
        this.platform = platform;
    }

    synchronized void add(KeyCopy copy) {
        while (!closed && isFull()) {
            await(Platform.FOREVER);
        }
        if (!closed) {
            KeyCopy replaced = copies.put(copy.key(), copy);
            bytes += copy.heapBytes() - (replaced == null ? 0 : replaced.heapBytes());
            if (hasWork()) {
                platform.notifyAllOn(this);
            }
        }
    }

    private boolean isFull() {
        return copies.size() >= MAX_KEYS || bytes >= MAX_BYTES;
    }

    private boolean hasWork() {
        return !waiters.isEmpty() || (isBusy ? isFull() : !copies.isEmpty());
    }

    synchronized void addMissed(Predicate<ByteBuffer> concerns) {
        addBounded(missed, concerns);
    }

    /** Adds a predicate to a list of alternatives. A list that has become too long is replaced by "all keys". */
    static void addBounded(List<Predicate<ByteBuffer>> alternatives, Predicate<ByteBuffer> concerns) {
        if (alternatives.size() < MAX_PREDICATES) {
            alternatives.add(concerns);
        } else {
            alternatives.clear();
            alternatives.add(key -> true);
        }
    }

    synchronized void addToken(String reached) {
        token = reached;
    }

    synchronized void addWaiter(CompletableFuture<Boolean> waiter) {
        if (closed) {
            waiter.complete(false);
        } else {
            waiters.add(waiter);
            platform.notifyAllOn(this);
        }
    }

    /**
     * Waits at most this long for a change or a waiter. While changes keep coming, it waits for a full buffer instead of
     * a change, because each batch costs a write of the checkpoint.
     */
    synchronized void awaitWork(long nanos) {
        if (!closed && !hasWork()) {
            await(nanos);
        }
    }

    /** Empties the buffer, and returns what it held. */
    synchronized ChangeBatch take() {
        ChangeBatch batch = new ChangeBatch(
                List.copyOf(copies.values()), List.copyOf(missed), Optional.ofNullable(token), List.copyOf(waiters));
        isBusy = !copies.isEmpty();
        copies.clear();
        missed.clear();
        waiters.clear();
        token = null;
        bytes = 0;
        platform.notifyAllOn(this);
        return batch;
    }

    /** Discards all later changes, and releases the threads that wait. */
    synchronized void close() {
        closed = true;
        take().waiters().forEach(waiter -> waiter.complete(false));
    }

    private void await(long nanos) {
        try {
            platform.waitOn(this, nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            // Returning would drop a change. A subscriber that throws is given the change again.
            throw new IllegalStateException("a thread of the mirror was interrupted", e);
        }
    }
}
