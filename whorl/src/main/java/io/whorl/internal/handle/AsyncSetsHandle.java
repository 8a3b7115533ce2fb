package io.whorl.internal.handle;

import io.whorl.api.AsyncBucket;
import io.whorl.api.AsyncScan;
import io.whorl.api.AsyncSets;
import io.whorl.api.CompositeKey;
import io.whorl.api.Page;
import io.whorl.api.Sets;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** The asynchronous handle of a bucket of sets. */
final class AsyncSetsHandle<K, E> implements AsyncSets<K, E> {
    private final SetsHandle<K, E> sets;
    private final AsyncBucket<CompositeKey<K, E>, byte[]> bucket;

    AsyncSetsHandle(SetsHandle<K, E> sets, AsyncBucket<CompositeKey<K, E>, byte[]> bucket) {
        this.sets = sets;
        this.bucket = bucket;
    }

    @Override
    public CompletableFuture<Void> add(K key, E element) {
        return map(bucket.put(SetsHandle.member(key, element), SetsHandle.NOTHING), context -> null);
    }

    @Override
    public CompletableFuture<Void> addAll(K key, Collection<? extends E> elements) {
        return sets.addAllOp(key, elements).start();
    }

    @Override
    public CompletableFuture<Void> remove(K key, E element) {
        return map(bucket.delete(SetsHandle.member(key, element)), context -> null);
    }

    @Override
    public CompletableFuture<Void> clear(K key) {
        return sets.clearOp(key).start();
    }

    @Override
    public CompletableFuture<Boolean> contains(K key, E element) {
        return map(bucket.get(SetsHandle.member(key, element)), value -> value.isPresent());
    }

    /** Like {@code thenApply}, but fails with the original exception instead of wrapping it. */
    private static <T, R> CompletableFuture<R> map(CompletableFuture<T> source, Function<T, R> result) {
        CompletableFuture<R> next = new CompletableFuture<>();
        source.whenComplete((value, thrown) -> {
            if (thrown == null) {
                next.complete(result.apply(value));
            } else {
                next.completeExceptionally(thrown);
            }
        });
        return next;
    }

    @Override
    public CompletableFuture<Long> size(K key) {
        return scan(key).count();
    }

    @Override
    public CompletableFuture<Void> forEach(K key, Consumer<? super E> action) {
        Objects.requireNonNull(action, "each");
        CompletableFuture<Void> done = new CompletableFuture<>();
        fetchPage(scan(key), action, done);
        return done;
    }

    private void fetchPage(
            AsyncScan<CompositeKey<K, E>, byte[]> scan, Consumer<? super E> action, CompletableFuture<Void> done) {
        scan.page().whenComplete((page, thrown) -> {
            if (thrown == null) {
                consumePage(scan, page, action, done);
            } else {
                done.completeExceptionally(thrown);
            }
        });
    }

    private void consumePage(
            AsyncScan<CompositeKey<K, E>, byte[]> scan,
            Page<CompositeKey<K, E>, byte[]> page,
            Consumer<? super E> action,
            CompletableFuture<Void> done) {
        try {
            page.entries().forEach(entry -> action.accept(entry.getKey().sort().orElseThrow()));
            page.next().ifPresentOrElse(next -> fetchPage(scan.after(next), action, done), () -> done.complete(null));
        } catch (RuntimeException | Error e) {
            done.completeExceptionally(e);
        }
    }

    private AsyncScan<CompositeKey<K, E>, byte[]> scan(K key) {
        return bucket.scan().prefix(SetsHandle.wholeSet(key));
    }

    @Override
    public Sets<K, E> sync() {
        return sets;
    }
}
