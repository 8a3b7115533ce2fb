package io.whorl.internal.handle;

import io.whorl.api.AsyncCounters;
import io.whorl.api.Counters;
import io.whorl.api.KeyReport;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.internal.bucket.BucketView;
import java.util.concurrent.CompletableFuture;

/** The asynchronous handle of a bucket of counters. Each method starts an operation of {@link CounterOps}. */
public final class AsyncCountersHandle<K> implements AsyncCounters<K> {
    private final BucketView<K, Long> view;
    private final CounterOps<K> ops;

    AsyncCountersHandle(BucketView<K, Long> view) {
        this.view = view;
        this.ops = new CounterOps<>(view);
    }

    @Override
    public CompletableFuture<Void> add(K key, long delta) {
        return ops.add(key, delta).start();
    }

    @Override
    public CompletableFuture<Long> addAndGet(K key, long delta) {
        return ops.addAndGet(key, delta).start();
    }

    @Override
    public CompletableFuture<Long> get(K key) {
        return ops.get(key).start();
    }

    /** Like {@link #get}, but returns the subtotals and their history. */
    public CompletableFuture<ReadResult> read(K key) {
        return ops.read(key, result -> result).start();
    }

    @Override
    public CompletableFuture<Void> delete(K key) {
        return ops.delete(key).start();
    }

    @Override
    public CompletableFuture<KeyReport> explain(K key) {
        return ops.explain(key).start();
    }

    @Override
    public Counters<K> sync() {
        return new CountersHandle<>(view);
    }
}
