package io.whorl.core.feature.order;

import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.ByteKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Gives a slow caller its turn on a busy key. An update succeeds only if the key stays unchanged for one round trip and one call
 * of its function, so near callers would starve a distant one.
 *
 * <p>A caller that keeps losing sends a {@linkplain #ticket ticket} with its writes. If such a write conflicts, the coordinator
 * reserves the key, and the conditional writes of younger callers wait for the caller's next attempt. Puts and deletes never
 * wait. If a reservation expires unused, the key cannot be reserved for as long again.
 *
 * <p>A reservation only delays writes that have not begun, so safety does not depend on it, and a new coordinator starts without
 * reservations. Confined to the shard's lane.
 */
public final class UpdateReservations {
    /** Covers two round trips of 300 ms, and lets the rivals of a caller that has stalled complete within a second. */
    public static final long MAX_LEASE_NANOS = 750_000_000L;

    private static final int MAX_KEYS = 1_024;
    private static final int LEASE_BITS = 10;
    private static final int RANDOM_BITS = 10;

    private final ShardContext shard;
    private final Map<ReservedKey, KeyReservation> reservations = new LinkedHashMap<>();

    private record ReservedKey(ReplicaId replica, ByteKey key) {
        ReservedKey(RequestParameters params) {
            this(params.replicaId(), new ByteKey(params.key()));
        }
    }

    private final class KeyReservation {
        long ticket;
        long endsAt;

        boolean isActive() {
            return endsAt - shard.now() > 0;
        }

        boolean holdsBack(Mutation write) {
            return isActive() && (write.ticket() == 0 || write.ticket() > ticket);
        }
    }

    UpdateReservations(ShardContext shard) {
        this.shard = shard;
    }

    /**
     * Returns the ticket of a call. Tickets are ordered by age.
     *
     * @param startMillis the cluster's time when the call began
     * @param random breaks ties
     * @param leaseNanos how long to reserve the key
     */
    public static long ticket(long startMillis, long random, long leaseNanos) {
        long priority = startMillis << RANDOM_BITS | random >>> (Long.SIZE - RANDOM_BITS);
        return priority << LEASE_BITS | Math.min(leaseNanos, MAX_LEASE_NANOS) / 1_000_000;
    }

    private static long leaseNanos(long ticket) {
        return Math.min((ticket & ((1 << LEASE_BITS) - 1)) * 1_000_000, MAX_LEASE_NANOS);
    }

    /** If the write must wait, returns a condition that is true until the key's present reservation ends. */
    public Optional<BooleanSupplier> waitCondition(RequestParameters params, Mutation write) {
        KeyReservation found =
                reservations.isEmpty() || write.read() == null ? null : reservations.get(new ReservedKey(params));
        return found != null && found.holdsBack(write) ? Optional.of(() -> found.holdsBack(write)) : Optional.empty();
    }

    /** Reserves the key for the caller of a write that has conflicted, if that caller is the oldest with a ticket. */
    public void onConflict(RequestParameters params, Mutation write) {
        long ticket = write.ticket();
        if (ticket == 0 || reservations.size() >= MAX_KEYS) {
            return;
        }
        ReservedKey key = new ReservedKey(params);
        KeyReservation found = reservations.get(key);
        if (found != null && (!found.isActive() || found.ticket <= ticket)) {
            return;
        }
        KeyReservation reservation = found == null ? new KeyReservation() : found;
        reservation.ticket = ticket;
        reservation.endsAt = shard.now() + leaseNanos(ticket);
        reservations.put(key, reservation);
        shard.schedule(2 * leaseNanos(ticket), () -> {
            if (reservation.ticket == ticket) {
                reservations.remove(key, reservation);
            }
        });
    }

    /** Ends the key's reservation, because its caller has either made this write, or will conflict with it. */
    public void onWritten(RequestParameters params, Mutation write) {
        if (reservations.isEmpty() || write.read() == null) {
            return;
        }
        ReservedKey key = new ReservedKey(params);
        KeyReservation found = reservations.get(key);
        if (found != null && found.isActive()) {
            // A rival that could not wait leaves the reservation unused.
            if (!found.holdsBack(write)) {
                reservations.remove(key);
            }
            found.endsAt = shard.now();
        }
    }
}
