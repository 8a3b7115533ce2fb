package io.whorl.internal.register;

import io.whorl.api.AsyncScan;
import io.whorl.api.Held;
import io.whorl.api.KeyPage;
import io.whorl.api.Page;
import io.whorl.api.Scan;
import java.util.concurrent.CompletableFuture;

/** The asynchronous form of a {@link RegisterScanHandle}. */
record AsyncRegisterScanHandle<K, V>(RegisterScanHandle<K, V> scan) implements AsyncScan<K, Held<V>> {
    @Override
    public AsyncScan<K, Held<V>> prefix(K prefix) {
        return new AsyncRegisterScanHandle<>(scan.prefix(prefix));
    }

    @Override
    public AsyncScan<K, Held<V>> from(K first) {
        return new AsyncRegisterScanHandle<>(scan.from(first));
    }

    @Override
    public AsyncScan<K, Held<V>> to(K end) {
        return new AsyncRegisterScanHandle<>(scan.to(end));
    }

    @Override
    public AsyncScan<K, Held<V>> descending() {
        return new AsyncRegisterScanHandle<>(scan.descending());
    }

    @Override
    public AsyncScan<K, Held<V>> limit(int keys) {
        return new AsyncRegisterScanHandle<>(scan.limit(keys));
    }

    @Override
    public AsyncScan<K, Held<V>> after(String token) {
        return new AsyncRegisterScanHandle<>(scan.after(token));
    }

    @Override
    public CompletableFuture<Page<K, Held<V>>> page() {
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

    private static void count(RegisterScanHandle<?, ?> remainder, long before, CompletableFuture<Long> total) {
        remainder.rawKeyPageOp().start().whenComplete((raw, failure) -> {
            if (failure != null) {
                total.completeExceptionally(failure);
            } else if (raw.next().isEmpty()) {
                total.complete(before + raw.registers().size());
            } else if (!total.isDone()) {
                count(remainder.at(raw.next().get()), before + raw.registers().size(), total);
            }
        });
    }

    @Override
    public Scan<K, Held<V>> sync() {
        return scan;
    }
}
