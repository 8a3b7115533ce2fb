package io.whorl.internal.register;

import io.whorl.api.Change;
import io.whorl.api.Held;
import io.whorl.api.Operation;
import io.whorl.api.RequestKind;
import io.whorl.api.RequestTimedOutException;
import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.register.RegisterPage;
import io.whorl.core.register.RegisterRange;
import io.whorl.core.register.RegisterResult;
import io.whorl.core.request.KeyRequest.RegisterRequest;
import io.whorl.core.request.KeyRequest.RegisterScanRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.ring.KeyHash;
import io.whorl.internal.register.RegisterUpdate.RegisterEdit;
import io.whorl.internal.request.Encoding;
import io.whorl.internal.request.Op;
import io.whorl.internal.request.PreparedOp;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.RequestSender;
import io.whorl.internal.request.SingleRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;

/**
 * The operations of a bucket of registers, shared by its blocking and its asynchronous handle and by locks.
 *
 * @param highestVersions the highest version returned to any caller, per partition. A {@code putIfAbsent} is
 *     conditional on there being no later change, so that it takes effect at most once
 * @param repeatedOperation the idempotency token to use for changes; null to create a new one for each change
 */
public record RegisterOps<K, V>(
        RequestDispatcher requests,
        BucketDefinition bucket,
        Encoding<K, V> encoding,
        AtomicLongArray highestVersions,
        long timeoutNanos,
        Operation repeatedOperation) {

    /** @param operation null to create a new token for each change */
    RegisterOps<K, V> with(Operation operation) {
        return new RegisterOps<>(requests, bucket, encoding, highestVersions, timeoutNanos, operation);
    }

    RegisterOps<K, V> withTimeout(long nanos) {
        return new RegisterOps<>(requests, bucket, encoding, highestVersions, nanos, repeatedOperation);
    }

    int partitions() {
        return highestVersions.length();
    }

    int partition(byte[] key) {
        return KeyHash.partition(bucket.hash(key), partitions());
    }

    Operation operation(K key) {
        return operation(encoding.key(key));
    }

    private Operation operation(byte[] key) {
        return new Operation(UUID.randomUUID().getMostSignificantBits(), highestVersions.get(partition(key)));
    }

    Op<Optional<Held<V>>> get(K key) {
        return Op.counted(requests, RequestKind.GET, () -> {
            RegisterOperation read = readRequest(key);
            return prepare(read, result -> toHeld(read, result));
        });
    }

    Op<Change<V>> putIfAbsent(K key, V value) {
        return changeOp(RequestKind.PUT, RegisterOperationType.PUT_IF_ABSENT, key, 0, value);
    }

    Op<Change<V>> replace(K key, long version, V value) {
        return changeOp(RequestKind.PUT, RegisterOperationType.REPLACE, key, version, value);
    }

    Op<Change<V>> remove(K key, long version) {
        return changeOp(RequestKind.DELETE, RegisterOperationType.REMOVE, key, version, null);
    }

    Op<Held<V>> update(K key, Function<? super Optional<V>, ? extends V> function) {
        return Op.counted(requests, RequestKind.UPDATE, () -> {
            Objects.requireNonNull(function, "function");
            RegisterOps<K, V> fresh = with(null);
            RegisterEdit<V> edit =
                    current -> Optional.of(fresh.writeRequest(key, current, function.apply(current.map(Held::value))));
            return new RegisterUpdate<K, V, Held<V>>(fresh, key, edit, Optional::orElseThrow);
        });
    }

    private Op<Change<V>> changeOp(RequestKind kind, RegisterOperationType type, K key, long version, V value) {
        return Op.counted(requests, kind, () -> {
            RegisterOperation change = changeRequest(type, key, version, value);
            return prepare(change, result -> toChange(change, result));
        });
    }

    RegisterOperation readRequest(K key) {
        return new RegisterOperation(encoding.key(key), RegisterOperationType.GET, 0, 1, null, false);
    }

    /** @param version the version to replace or remove; ignored for a {@code putIfAbsent} */
    RegisterOperation changeRequest(RegisterOperationType type, K key, long version, V value) {
        byte[] bytes = encoding.key(key);
        Operation operation = repeatedOperation == null ? operation(bytes) : repeatedOperation;
        return new RegisterOperation(
                bytes,
                type,
                type == RegisterOperationType.PUT_IF_ABSENT ? operation.after() : version,
                operation.id(),
                type == RegisterOperationType.REMOVE ? null : encoding.value(value),
                repeatedOperation != null);
    }

    /** Returns the change that writes a value, on the condition that the register is still as it was read. */
    RegisterOperation writeRequest(K key, Optional<Held<V>> current, V value) {
        return current.isPresent()
                ? changeRequest(
                        RegisterOperationType.REPLACE, key, current.get().version(), value)
                : changeRequest(RegisterOperationType.PUT_IF_ABSENT, key, 0, value);
    }

    RequestSender<RegisterResult> sender(RegisterOperation request) {
        return (gateway, callback) ->
                gateway.submit(bucket, new RegisterRequest(request), CoordinatorOptions.of(0, timeoutNanos), callback);
    }

    RequestSender<RegisterPage> scanSender(int partition, RegisterRange range) {
        return (gateway, callback) -> gateway.submit(
                bucket, new RegisterScanRequest(partition, range), CoordinatorOptions.of(0, timeoutNanos), callback);
    }

    /** Returns an operation that sends one request, and returns its result undecoded. */
    PreparedOp<RegisterResult> prepare(RegisterOperation request) {
        return prepare(request, Function.identity());
    }

    private <R> PreparedOp<R> prepare(RegisterOperation request, Function<RegisterResult, R> decode) {
        return new SingleRequest<>(requests, "register", timeoutNanos, sender(request), decode)
                .mapFailure(thrown -> withRetryToken(thrown, request));
    }

    /** Adds the idempotency token to the timeout exception of a change. Returns any other exception unchanged. */
    RuntimeException withRetryToken(RuntimeException failure, RegisterOperation request) {
        if (failure instanceof RequestTimedOutException e && request.type() != RegisterOperationType.GET) {
            return new RequestTimedOutException(
                    e.acknowledged(),
                    e.required(),
                    e.getMessage() + "; retry it safely through with(operation())",
                    operationOf(request));
        }
        return failure;
    }

    /** Returns the idempotency token with which a change can be retried. */
    private Operation operationOf(RegisterOperation request) {
        return new Operation(
                request.operationId(),
                request.type() == RegisterOperationType.PUT_IF_ABSENT
                        ? request.expected()
                        : highestVersions.get(partition(request.key())));
    }

    Optional<Held<V>> toHeld(RegisterOperation request, RegisterResult result) {
        highestVersions.accumulateAndGet(partition(request.key()), result.version(), Math::max);
        return result.value() == null
                ? Optional.empty()
                : Optional.of(new Held<>(encoding.decode(result.value()), result.version()));
    }

    Change<V> toChange(RegisterOperation request, RegisterResult result) {
        return new Change<>(result.applied(), toHeld(request, result));
    }
}
