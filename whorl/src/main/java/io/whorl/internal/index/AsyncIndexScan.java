package io.whorl.internal.index;

import io.whorl.api.AsyncScan;
import io.whorl.api.KeyPage;
import io.whorl.api.Page;
import io.whorl.api.Scan;
import java.util.concurrent.CompletableFuture;

/** The asynchronous form of an {@link IndexScan}. */
record AsyncIndexScan<K, V>(IndexScan<K, V> scan) implements AsyncScan<K, V> {
    @Override
    public AsyncScan<K, V> prefix(K prefix) {
        return scan.prefix(prefix).async();
    }

    @Override
    public AsyncScan<K, V> from(K first) {
        return scan.from(first).async();
    }

    @Override
    public AsyncScan<K, V> to(K end) {
        return scan.to(end).async();
    }

    @Override
    public AsyncScan<K, V> descending() {
        return scan.descending().async();
    }

    @Override
    public AsyncScan<K, V> limit(int keys) {
        return scan.limit(keys).async();
    }

    @Override
    public AsyncScan<K, V> after(String token) {
        return scan.after(token).async();
    }

    @Override
    public CompletableFuture<Page<K, V>> page() {
        return scan.pageOp().start();
    }

    @Override
    public CompletableFuture<KeyPage<K>> keyPage() {
        return scan.keyPageOp().start();
    }

    @Override
    public CompletableFuture<Long> count() {
        CompletableFuture<Long> total = new CompletableFuture<>();
        count(scan, 0, total);
        return total;
    }

    /** Fetches no further page once the caller has cancelled the total. */
    private static <K, V> void count(IndexScan<K, V> rest, long before, CompletableFuture<Long> total) {
        rest.countPage(before).start().whenComplete((step, failure) -> {
            if (failure != null) {
                total.completeExceptionally(failure);
            } else if (step.rest().isEmpty()) {
                total.complete(step.keys());
            } else if (!total.isDone()) {
                count(step.rest().get(), step.keys(), total);
            }
        });
    }

    @Override
    public Scan<K, V> sync() {
        return scan;
    }
}
