package io.whorl.internal.handle;

import io.whorl.api.AsyncBatch;
import io.whorl.internal.bucket.BucketView;
import java.util.concurrent.CompletableFuture;

/** The asynchronous handle of a batch. */
final class AsyncBatchHandle<K, V> implements AsyncBatch<K, V> {
    private final BatchOps<K, V> ops;

    AsyncBatchHandle(BucketView<K, V> view) {
        this.ops = new BatchOps<>(view);
    }

    @Override
    public AsyncBatch<K, V> put(K key, V value) {
        ops.put(key, value);
        return this;
    }

    @Override
    public AsyncBatch<K, V> delete(K key) {
        ops.delete(key);
        return this;
    }

    @Override
    public CompletableFuture<Void> commit() {
        return ops.commit().start();
    }
}
