package io.whorl.internal.handle;

import io.whorl.api.AsyncSets;
import io.whorl.api.Bucket;
import io.whorl.api.BucketOptions;
import io.whorl.api.CompositeKey;
import io.whorl.api.ReadOptions;
import io.whorl.api.Scan;
import io.whorl.api.Sets;
import io.whorl.api.WriteOptions;
import io.whorl.internal.request.Op;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The blocking handle of a bucket of sets. Each element is a composite key with an empty value. */
public final class SetsHandle<K, E> implements Sets<K, E> {
    static final byte[] NOTHING = new byte[0];

    private final BucketHandle<CompositeKey<K, E>, byte[]> bucket;

    /** @param bucket a bucket of a node or a client */
    public SetsHandle(Bucket<CompositeKey<K, E>, byte[]> bucket) {
        this.bucket = (BucketHandle<CompositeKey<K, E>, byte[]>) bucket;
    }

    /** Returns the key under which an element is stored. */
    static <K, E> CompositeKey<K, E> member(K key, E element) {
        return CompositeKey.of(Objects.requireNonNull(key, "key"), Objects.requireNonNull(element, "element"));
    }

    /** Returns the prefix of the keys of all elements of a set. */
    static <K, E> CompositeKey<K, E> wholeSet(K key) {
        return CompositeKey.of(Objects.requireNonNull(key, "key"));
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
        bucket.put(member(key, element), NOTHING);
    }

    @Override
    public void addAll(K key, Collection<? extends E> elements) {
        addAllOp(key, elements).await();
    }

    Op<Void> addAllOp(K key, Collection<? extends E> elements) {
        Objects.requireNonNull(key, "key");
        Map<CompositeKey<K, E>, byte[]> entries = new LinkedHashMap<>();
        Objects.requireNonNull(elements, "elements").forEach(element -> entries.put(member(key, element), NOTHING));
        return bucket.ops().putAll(entries);
    }

    @Override
    public void remove(K key, E element) {
        bucket.delete(member(key, element));
    }

    @Override
    public void clear(K key) {
        clearOp(key).await();
    }

    Op<Void> clearOp(K key) {
        return bucket.ops().clear(wholeSet(key));
    }

    @Override
    public boolean contains(K key, E element) {
        return bucket.get(member(key, element)).isPresent();
    }

    @Override
    public long size(K key) {
        return scan(key).count();
    }

    @Override
    public Stream<E> stream(K key) {
        return scan(key).stream().map(entry -> entry.getKey().sort().orElseThrow());
    }

    private Scan<CompositeKey<K, E>, byte[]> scan(K key) {
        return bucket.scan().prefix(wholeSet(key));
    }

    @Override
    public Sets<K, E> strict() {
        return new SetsHandle<>(bucket.strict());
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
        return new AsyncSetsHandle<>(this, bucket.async());
    }

    @Override
    public String toString() {
        return "Sets[" + name() + "]";
    }
}
