package io.whorl.internal;

import io.whorl.api.AsyncRegisters;
import io.whorl.api.Change;
import io.whorl.api.Held;
import io.whorl.api.Registers;
import io.whorl.api.RequestKind;
import io.whorl.api.WhorlException;
import io.whorl.core.message.RegisterMessage.Wish;
import io.whorl.core.register.RegisterResult;
import io.whorl.core.register.RegisterWish;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Registers whose calls return futures. What is wrong with a request from the start fails its future too, unless it is a mistake. */
final class AsyncRegistersHandle<K, V> implements AsyncRegisters<K, V> {
    private final RegisterCalls<K, V> calls;

    AsyncRegistersHandle(RegisterCalls<K, V> calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<Optional<Held<V>>> get(K key) {
        return ask(RequestKind.GET, () -> calls.get(key), calls::held);
    }

    @Override
    public CompletableFuture<Change<V>> putIfAbsent(K key, V value) {
        return ask(RequestKind.PUT, () -> calls.change(Wish.PUT_IF_ABSENT, key, 0, value), calls::changed);
    }

    @Override
    public CompletableFuture<Change<V>> replace(K key, long version, V value) {
        return ask(RequestKind.PUT, () -> calls.change(Wish.REPLACE, key, version, value), calls::changed);
    }

    @Override
    public CompletableFuture<Change<V>> remove(K key, long version) {
        return ask(RequestKind.DELETE, () -> calls.change(Wish.REMOVE, key, version, null), calls::changed);
    }

    private interface Reading<T> {
        T of(RegisterWish wish, RegisterResult result);
    }

    private <T> CompletableFuture<T> ask(RequestKind kind, Supplier<RegisterWish> wished, Reading<T> reading) {
        return started(kind, () -> {
            RegisterWish wish = wished.get();
            return calls.requests()
                    .<RegisterResult, T>future(
                            kind,
                            (node, callback) -> calls.send(node, wish, callback),
                            result -> reading.of(wish, result))
                    .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(
                            thrown instanceof WhorlException e ? calls.repeatable(e, wish) : thrown));
        });
    }

    /** Starts a call, and counts it in the metrics if it fails before it has a future. */
    private <T> CompletableFuture<T> started(RequestKind kind, Supplier<CompletableFuture<T>> start) {
        try {
            return start.get();
        } catch (WhorlException e) {
            calls.requests().failed(kind, e);
            return CompletableFuture.failedFuture(e);
        } catch (RuntimeException | Error e) {
            calls.requests().failed(kind, e);
            throw e;
        }
    }

    @Override
    public CompletableFuture<Held<V>> update(K key, Function<? super Optional<V>, ? extends V> function) {
        return started(RequestKind.UPDATE, () -> new RegisterUpdate<>(calls, key, function).start());
    }

    @Override
    public Registers<K, V> sync() {
        return new RegistersHandle<>(calls);
    }
}
