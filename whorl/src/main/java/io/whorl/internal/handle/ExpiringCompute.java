package io.whorl.internal.handle;

import io.whorl.api.Bucket;
import io.whorl.api.RequestKind;
import io.whorl.internal.bucket.BucketView;
import io.whorl.internal.request.Op;
import io.whorl.internal.update.CombinedCompute;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs a {@link CombinedCompute}, whose time to live depends on its result. The adapter for Bucket4j needs that. */
public final class ExpiringCompute<K, V> {
    private final BucketView<K, V> view;

    /** A function of {@code compute} that also decides when its result expires. */
    public interface ExpiringFunction<V> extends Function<Optional<V>, Optional<V>> {
        /** Returns the time to live of the last result, or empty for that of the handle. */
        Optional<Duration> timeToLive();
    }

    /** @throws IllegalArgumentException if the bucket is not that of a node or client */
    public ExpiringCompute(Bucket<K, V> bucket) {
        if (!(bucket instanceof BucketHandle<K, V> handle)) {
            throw new IllegalArgumentException("expected a bucket of a Whorl node or client, but got a "
                    + bucket.getClass().getName());
        }
        this.view = handle.bucketView();
    }

    /** Runs the function, and waits for its write. */
    public void await(K key, ExpiringFunction<V> function) {
        op(key, function).await();
    }

    /** The asynchronous form of {@link #await}. */
    public CompletableFuture<Void> start(K key, ExpiringFunction<V> function) {
        return op(key, function).start();
    }

    private Op<Void> op(K key, ExpiringFunction<V> function) {
        return Op.counted(
                view.requests(),
                RequestKind.UPDATE,
                () -> new CombinedCompute<>(view, view.encoding().key(key), function, function::timeToLive).prepare());
    }
}
