package io.whorl.internal.register;

import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.register.GetPurpose;
import io.whorl.core.register.RegisterOperation;
import io.whorl.core.register.RegisterReservations;
import io.whorl.core.request.KeyRequest.RegisterRequest;
import io.whorl.core.ring.BucketDefinition;
import io.whorl.core.transaction.RegisterAddress;
import io.whorl.core.transaction.StepReply;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.RequestDispatcher;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The {@link RegisterReservations} of one call of {@code transact}. A timer renews them, so they last as long as the network
 * and the body need, but end soon after the process dies. Apart from the timer, only the calling thread uses this class.
 */
final class TransactionReservations {
    private static final long RENEWAL_NANOS = RegisterReservations.LEASE_NANOS / 4;

    /** A request that takes longer may lack a majority, and must not block rivals that have theirs. */
    private static final long MAX_REQUEST_NANOS = 15_000_000_000L;

    /** A priority is the cluster's time in milliseconds, followed by random bits that break ties. */
    private static final int RANDOM_BITS = 20;

    private static final long MAX_MILLIS = (Long.MAX_VALUE >> RANDOM_BITS) - 1;

    /** A writer of an older release knows no renewal. It reserves for four attempts, and at least for this long. */
    private static final long MIN_UNRENEWED_MILLIS = 100;

    private final RequestDispatcher requests;
    private final Platform platform;
    private final long priority;

    /** The registers that the last run has tried to change. */
    private Set<RegisterAddress> changed = Set.of();

    private long unrenewedMillis;

    /** Never modified once it is published. */
    private volatile Map<RegisterAddress, BucketDefinition> reserved = Map.of();

    /** A body that sends no request for this long has stalled, and must not keep its rivals waiting. */
    private long maxIdleNanos;

    private volatile long renewUntil;
    private volatile boolean closed;

    private TransactionReservations(RequestDispatcher requests, long ageNanos) {
        this.requests = requests;
        this.platform = requests.platform();
        long startMillis = Math.max(1, Math.min(MAX_MILLIS, requests.node().clusterMillis() - ageNanos / 1_000_000));
        this.priority = startMillis << RANDOM_BITS | platform.random().nextLong(1L << RANDOM_BITS);
    }

    /** Starts the renewals for a transaction of the given age. They continue until {@link #close}. */
    static TransactionReservations open(RequestDispatcher requests, long ageNanos) {
        TransactionReservations reservations = new TransactionReservations(requests, ageNanos);
        reservations.renew();
        return reservations;
    }

    long priority() {
        return priority;
    }

    /** Expects the next run to resemble one that has failed, and releases the registers that it has not used. */
    void onConflict(List<UsedRegister> used, long attemptNanos, long bodyNanos) {
        changed = used.stream()
                .filter(UsedRegister::isChanged)
                .map(UsedRegister::address)
                .collect(Collectors.toSet());
        // An older writer would hold back the plain change that commits a transaction on one register.
        unrenewedMillis = used.size() == 1 ? 1 : Math.max(MIN_UNRENEWED_MILLIS, 4 * attemptNanos / 1_000_000);
        maxIdleNanos = RENEWAL_NANOS + 2 * bodyNanos;
        Map<RegisterAddress, BucketDefinition> unused = new TreeMap<>(reserved);
        used.forEach(register -> unused.remove(register.address()));
        Map<RegisterAddress, BucketDefinition> kept = new TreeMap<>(reserved);
        kept.keySet().removeAll(unused.keySet());
        reserved = kept;
        send(unused, GetPurpose.RELEASE);
    }

    /** Records that the caller is about to send {@linkplain #reservingGet gets} for the registers. */
    void add(List<UsedRegister> registers) {
        Map<RegisterAddress, BucketDefinition> all = new TreeMap<>(reserved);
        registers.forEach(register -> all.put(register.address(), register.bucket()));
        reserved = all;
    }

    RegisterOperation reservingGet(UsedRegister register) {
        boolean changes = register.isChanged() || changed.contains(register.address());
        return get(
                register.key(),
                changes ? GetPurpose.RESERVE_TO_CHANGE.code() + unrenewedMillis : GetPurpose.RESERVE_TO_READ.code());
    }

    void setInRequest(boolean inRequest) {
        renewUntil = platform.nanoTime() + (inRequest ? MAX_REQUEST_NANOS : maxIdleNanos);
    }

    /** Releases all reservations, without waiting. */
    void close() {
        closed = true;
        send(reserved, GetPurpose.RELEASE);
    }

    private void renew() {
        if (closed || requests.isClosed()) {
            return;
        }
        if (platform.nanoTime() - renewUntil < 0) {
            send(reserved, GetPurpose.RENEW);
        }
        requests.onTimer(RENEWAL_NANOS, this::renew);
    }

    /** Ignores failures: a lost renewal costs an attempt at most, and a lost release the rest of the lease. */
    private void send(Map<RegisterAddress, BucketDefinition> registers, GetPurpose purpose) {
        if (requests.isClosed()) {
            return;
        }
        registers.forEach((register, bucket) -> requests.node()
                .submit(
                        bucket,
                        new RegisterRequest(get(register.key().bytes(), purpose.code())),
                        CoordinatorOptions.of(0, RegisterReservations.LEASE_NANOS),
                        StepReply.callback(ignored -> {})));
    }

    private RegisterOperation get(byte[] key, long purpose) {
        return new RegisterOperation(key, RegisterOperationType.GET, purpose, 1, null, false).withPriority(priority);
    }
}
