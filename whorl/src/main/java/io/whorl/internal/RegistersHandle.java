package io.whorl.internal;

import io.whorl.api.AsyncRegisters;
import io.whorl.api.Change;
import io.whorl.api.DurationText;
import io.whorl.api.Held;
import io.whorl.api.Operation;
import io.whorl.api.Registers;
import io.whorl.api.RequestKind;
import io.whorl.core.message.RegisterMessage.Wish;
import io.whorl.core.register.RegisterWish;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Registers whose calls wait. */
final class RegistersHandle<K, V> implements Registers<K, V> {
    /** As for requests of buckets. */
    private static final long LONGEST_NANOS = TimeUnit.HOURS.toNanos(1);

    private final RegisterCalls<K, V> calls;

    RegistersHandle(RegisterCalls<K, V> calls) {
        this.calls = calls;
    }

    RegisterCalls<K, V> calls() {
        return calls;
    }

    @Override
    public String name() {
        return calls.bucket().name();
    }

    @Override
    public Optional<Held<V>> get(K key) {
        return calls.measured(RequestKind.GET, () -> {
            RegisterWish wish = calls.get(key);
            return calls.held(wish, calls.await(wish));
        });
    }

    @Override
    public Change<V> putIfAbsent(K key, V value) {
        return change(RequestKind.PUT, Wish.PUT_IF_ABSENT, key, 0, value);
    }

    @Override
    public Change<V> replace(K key, long version, V value) {
        return change(RequestKind.PUT, Wish.REPLACE, key, version, value);
    }

    @Override
    public Change<V> remove(K key, long version) {
        return change(RequestKind.DELETE, Wish.REMOVE, key, version, null);
    }

    private Change<V> change(RequestKind kind, Wish type, K key, long version, V value) {
        return calls.measured(kind, () -> {
            RegisterWish wish = calls.change(type, key, version, value);
            return calls.changed(wish, calls.await(wish));
        });
    }

    @Override
    public Held<V> update(K key, Function<? super Optional<V>, ? extends V> function) {
        return calls.measured(RequestKind.UPDATE, () -> new RegisterUpdate<>(calls, key, function).await());
    }

    @Override
    public Operation operation(K key) {
        return calls.operation(key);
    }

    @Override
    public Registers<K, V> with(Operation operation) {
        return new RegistersHandle<>(calls.with(Objects.requireNonNull(operation, "operation")));
    }

    @Override
    public Registers<K, V> with(Duration timeout) {
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException(
                    "the timeout was " + DurationText.of(timeout) + "; expected more than nothing");
        }
        return new RegistersHandle<>(calls.within(Math.min(TimeUnit.NANOSECONDS.convert(timeout), LONGEST_NANOS)));
    }

    @Override
    public AsyncRegisters<K, V> async() {
        return new AsyncRegistersHandle<>(calls);
    }

    @Override
    public String toString() {
        return "Registers[" + name() + "]";
    }
}
