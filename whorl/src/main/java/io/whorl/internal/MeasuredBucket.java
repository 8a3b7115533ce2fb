package io.whorl.internal;

import io.whorl.api.AsyncBucket;
import io.whorl.api.Batch;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CausalContext;
import io.whorl.api.Holder;
import io.whorl.api.KeyReport;
import io.whorl.api.PartialFailureException;
import io.whorl.api.ReadOptions;
import io.whorl.api.RequestKind;
import io.whorl.api.Resolver;
import io.whorl.api.Scan;
import io.whorl.api.Versioned;
import io.whorl.api.WriteOptions;
import io.whorl.core.ring.BucketDefinition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A bucket whose requests are counted as their caller sees them end, whatever ended them. Written out for each request, because a
 * function to wrap them all would be an object for each.
 */
final class MeasuredBucket<K, V> implements Bucket<K, V> {
    private final Bucket<K, V> bucket;
    private final BucketDefinition definition;
    private final Requests requests;

    private MeasuredBucket(Bucket<K, V> bucket, BucketDefinition definition, Requests requests) {
        this.bucket = bucket;
        this.definition = definition;
        this.requests = requests;
    }

    static <K, V> Bucket<K, V> of(BucketView<K, V> view) {
        return new MeasuredBucket<>(new BucketHandle<>(view), view.definition(), view.requests());
    }

    @Override
    public String name() {
        return bucket.name();
    }

    @Override
    public BucketOptions options() {
        return requests.node().currentOptions(definition);
    }

    @Override
    public Optional<V> get(K key) {
        long began = System.nanoTime();
        try {
            Optional<V> found = bucket.get(key);
            requests.succeeded(RequestKind.GET, began);
            return found;
        } catch (RuntimeException | Error e) {
            requests.failed(RequestKind.GET, e);
            throw e;
        }
    }

    @Override
    public Versioned<V> fetch(K key) {
        long began = System.nanoTime();
        try {
            Versioned<V> seen = bucket.fetch(key);
            requests.succeeded(RequestKind.GET, began);
            return seen;
        } catch (RuntimeException | Error e) {
            requests.failed(RequestKind.GET, e);
            throw e;
        }
    }

    @Override
    public CausalContext put(K key, V value) {
        long began = System.nanoTime();
        try {
            CausalContext after = bucket.put(key, value);
            requests.succeeded(RequestKind.PUT, began);
            return after;
        } catch (RuntimeException | Error e) {
            requests.failed(RequestKind.PUT, e);
            throw e;
        }
    }

    @Override
    public CausalContext put(K key, V value, CausalContext context) {
        long began = System.nanoTime();
        try {
            CausalContext after = bucket.put(key, value, context);
            requests.succeeded(RequestKind.PUT, began);
            return after;
        } catch (RuntimeException | Error e) {
            requests.failed(RequestKind.PUT, e);
            throw e;
        }
    }

    @Override
    public CausalContext delete(K key) {
        long began = System.nanoTime();
        try {
            CausalContext after = bucket.delete(key);
            requests.succeeded(RequestKind.DELETE, began);
            return after;
        } catch (RuntimeException | Error e) {
            requests.failed(RequestKind.DELETE, e);
            throw e;
        }
    }

    @Override
    public CausalContext delete(K key, CausalContext context) {
        long began = System.nanoTime();
        try {
            CausalContext after = bucket.delete(key, context);
            requests.succeeded(RequestKind.DELETE, began);
            return after;
        } catch (RuntimeException | Error e) {
            requests.failed(RequestKind.DELETE, e);
            throw e;
        }
    }

    @Override
    public V update(K key, Function<? super Optional<V>, ? extends V> function) {
        long began = System.nanoTime();
        try {
            V written = bucket.update(key, function);
            requests.succeeded(RequestKind.UPDATE, began);
            return written;
        } catch (RuntimeException | Error e) {
            requests.failed(RequestKind.UPDATE, e);
            throw e;
        }
    }

    @Override
    public Map<K, V> getAll(Collection<? extends K> keys) {
        try {
            return bucket.getAll(keys);
        } catch (RuntimeException | Error e) {
            countedUnlessPartial(RequestKind.GET, e);
            throw e;
        }
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> entries) {
        try {
            bucket.putAll(entries);
        } catch (RuntimeException | Error e) {
            countedUnlessPartial(RequestKind.PUT, e);
            throw e;
        }
    }

    @Override
    public void deleteAll(Collection<? extends K> keys) {
        try {
            bucket.deleteAll(keys);
        } catch (RuntimeException | Error e) {
            countedUnlessPartial(RequestKind.DELETE, e);
            throw e;
        }
    }

    /** Of a call for many keys each request is counted where it ends; what else fails did so before anything was sent. */
    private void countedUnlessPartial(RequestKind kind, Throwable thrown) {
        if (!(thrown instanceof PartialFailureException)) {
            requests.failed(kind, thrown);
        }
    }

    @Override
    public boolean touch(K key, Duration expireAfter) {
        long began = System.nanoTime();
        try {
            boolean touched = bucket.touch(key, expireAfter);
            requests.succeeded(RequestKind.UPDATE, began);
            return touched;
        } catch (RuntimeException | Error e) {
            requests.failed(RequestKind.UPDATE, e);
            throw e;
        }
    }

    @Override
    public Batch<K, V> batch() {
        return bucket.batch();
    }

    @Override
    public Scan<K, V> scan() {
        return bucket.scan();
    }

    @Override
    public Scan<K, Versioned<V>> scanVersions() {
        return bucket.scanVersions();
    }

    @Override
    public KeyReport explain(K key) {
        return bucket.explain(key);
    }

    @Override
    public List<Holder> holders(K key) {
        return bucket.holders(key);
    }

    @Override
    public Bucket<K, V> resolvedBy(Resolver<V> resolver) {
        return bucket.resolvedBy(resolver);
    }

    @Override
    public Bucket<K, V> with(ReadOptions options) {
        return bucket.with(options);
    }

    @Override
    public Bucket<K, V> with(WriteOptions options) {
        return bucket.with(options);
    }

    @Override
    public AsyncBucket<K, V> async() {
        return bucket.async();
    }

    @Override
    public String toString() {
        return bucket.toString();
    }
}
