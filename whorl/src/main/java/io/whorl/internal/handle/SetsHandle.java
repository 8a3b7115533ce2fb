package io.whorl.internal.handle;

import io.whorl.api.AsyncSets;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CompositeKey;
import io.whorl.api.ReadOptions;
import io.whorl.api.Sets;
import io.whorl.api.WriteOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.stream.Stream;

/** The blocking handle of a bucket of sets. Each method waits for an operation of {@link SetOps}. */
public final class SetsHandle<K, E> implements Sets<K, E> {
    private final Bucket<CompositeKey<K, E>, byte[]> bucket;
    private final SetOps<K, E> ops;

    /** @param bucket a bucket of a node or a client */
    public SetsHandle(Bucket<CompositeKey<K, E>, byte[]> bucket) {
        this.bucket = bucket;
        this.ops = new SetOps<>(
                ((BucketHandle<CompositeKey<K, E>, byte[]>) bucket).bucketView().ofSets());
    }

    @Override
    public String name() {
        return bucket.name();
    }

    @Override
    public BucketOptions options() {
        return bucket.options();
    }

    @Override
    public void add(K key, E element) {
        ops.add(key, element).await();
    }

    @Override
    public void addAll(K key, Collection<? extends E> elements) {
        ops.addAll(key, elements).await();
    }

    @Override
    public void remove(K key, E element) {
        ops.remove(key, element).await();
    }

    @Override
    public void clear(K key) {
        ops.clear(key).await();
    }

    @Override
    public boolean contains(K key, E element) {
        return ops.contains(key, element).await();
    }

    @Override
    public long size(K key) {
        return ops.scan(key).count();
    }

    @Override
    public Stream<E> stream(K key) {
        return ops.scan(key).stream().map(entry -> entry.getKey().sort().orElseThrow());
    }

    @Override
    public Sets<K, E> strict() {
        return new SetsHandle<>(bucket.strict());
    }

    @Override
    public Sets<K, E> local() {
        return new SetsHandle<>(bucket.local());
    }

    @Override
    public Sets<K, E> readQuorum(int quorum) {
        return new SetsHandle<>(bucket.readQuorum(quorum));
    }

    @Override
    public Sets<K, E> writeQuorum(int quorum) {
        return new SetsHandle<>(bucket.writeQuorum(quorum));
    }

    @Override
    public Sets<K, E> timeout(Duration timeout) {
        return new SetsHandle<>(bucket.timeout(timeout));
    }

    @Override
    public Sets<K, E> expireAfter(Duration time) {
        return new SetsHandle<>(bucket.expireAfter(time));
    }

    @Override
    public Sets<K, E> with(ReadOptions options) {
        return new SetsHandle<>(bucket.with(options));
    }

    @Override
    public Sets<K, E> with(WriteOptions options) {
        return new SetsHandle<>(bucket.with(options));
    }

    @Override
    public AsyncSets<K, E> async() {
        return new AsyncSetsHandle<>(this, ops);
    }

    @Override
    public String toString() {
        return "Sets[" + name() + "]";
    }
}
