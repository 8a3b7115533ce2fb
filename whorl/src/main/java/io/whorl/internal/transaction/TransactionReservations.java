package io.whorl.internal.transaction;

import io.whorl.core.feature.register.GetPurpose;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.feature.register.RegisterReservations;
import io.whorl.core.feature.transaction.RegisterAddress;
import io.whorl.internal.request.RequestDispatcher;
import io.whorl.internal.request.ReservationRenewer;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which {@link RegisterReservations} one call of {@code transact} needs, and for how long. Confined to its thread.
 */
final class TransactionReservations {

    /** A request that takes longer may lack a majority, and must not block rivals that have theirs. */
    private static final long MAX_REQUEST_NANOS = 15_000_000_000L;

    /** A writer of an older release knows no renewal. It reserves for four attempts, and at least for this long. */
    private static final long MIN_UNRENEWED_MILLIS = 100;

    private final ReservationRenewer renewer;

    /** The registers that the last run has tried to change. */
    private Set<RegisterAddress> changed = Set.of();

    private long unrenewedMillis;

    /** A body that sends no request for this long has stalled, and must not keep its rivals waiting. */
    private long maxIdleNanos;

    /** Starts the renewals for a transaction of the given age. They continue until {@link #close}. */
    TransactionReservations(RequestDispatcher requests, long ageNanos) {
        this.renewer = ReservationRenewer.open(requests, ageNanos);
    }

    long priority() {
        return renewer.priority();
    }

    /** Expects the next run to resemble one that has failed, and releases the registers that it has not used. */
    void onConflict(List<UsedRegister> used, long attemptNanos, long bodyNanos) {
        changed = used.stream()
                .filter(UsedRegister::isChanged)
                .map(UsedRegister::address)
                .collect(Collectors.toSet());
        // An older writer would hold back the plain change that commits a transaction on one register.
        unrenewedMillis = used.size() == 1 ? 1 : Math.max(MIN_UNRENEWED_MILLIS, 4 * attemptNanos / 1_000_000);
        maxIdleNanos = ReservationRenewer.RENEWAL_NANOS + 2 * bodyNanos;
        renewer.retain(used.stream().map(UsedRegister::address).toList());
    }

    /** Records that the caller is about to send {@linkplain #reservingGet gets} for the registers. */
    void add(List<UsedRegister> registers) {
        renewer.add(registers.stream().collect(Collectors.toMap(UsedRegister::address, UsedRegister::bucket)));
    }

    RegisterOperation reservingGet(UsedRegister register) {
        boolean changes = register.isChanged() || changed.contains(register.address());
        RegisterOperation get = renewer.get(
                register.key(),
                changes ? GetPurpose.RESERVE_TO_CHANGE.code() + unrenewedMillis : GetPurpose.RESERVE_TO_READ.code());
        return changes || !changed.isEmpty() ? get : get.forReader();
    }

    /** Releases all registers, but keeps the priority. */
    void releaseAll() {
        renewer.retain(List.of());
    }

    void setInRequest(boolean inRequest) {
        renewer.renewFor(inRequest ? MAX_REQUEST_NANOS : maxIdleNanos);
    }

    /** Releases all reservations, without waiting. */
    void close() {
        renewer.close();
    }
}
