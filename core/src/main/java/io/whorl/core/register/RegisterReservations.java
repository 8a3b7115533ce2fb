package io.whorl.core.register;

import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.message.RegisterMessage.RegisterWriterRequest;
import io.whorl.core.version.ByteKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Lets a transaction change a register that plain calls change all the time. A plain change follows its read by one round
 * trip, and a transaction's prepare by three, so the transaction would lose every race.
 *
 * <p>After repeated conflicts, a transaction therefore reads the register with a get that reserves it. The writer then
 * holds plain changes of the register back, until any transaction prepares it or the reservation expires. A reservation
 * only delays requests, as the network could, so no promise depends on it.
 */
final class RegisterReservations {
    private static final long MAX_RESERVATION_MILLIS = 1_000;

    private final RegisterContext context;
    private final Map<ByteKey, Reservation> reservations = new TreeMap<>();

    /** @param heldBack the changes that wait, in order of arrival */
    private record Reservation(long endsAt, List<Runnable> heldBack) {}

    RegisterReservations(RegisterContext context) {
        this.context = context;
    }

    /** Runs the task that executes a request, either now or when the reservation of its register ends. */
    void admit(RegisterWriterRequest request, Runnable task) {
        long millis = RegisterOperation.reservedMillis(request.type(), request.expected());
        if (millis == 0 && reservations.isEmpty()) {
            task.run();
            return;
        }
        ByteKey key = new ByteKey(request.key());
        Reservation current = reservations.get(key);
        if (current != null && mustWait(request, current)) {
            current.heldBack().add(task);
            return;
        }
        task.run();
        if (current != null && request.attributes().intent()) {
            end(key, current);
        } else if (current == null && millis > 0) {
            // A reservation is never extended, so a change waits for at most one.
            long nanos = Math.min(millis, MAX_RESERVATION_MILLIS) * 1_000_000;
            Reservation begun = new Reservation(context.now() + nanos, new ArrayList<>());
            reservations.put(key, begun);
            context.schedule(nanos, () -> end(key, begun));
        }
    }

    /** A change does not wait if that could take more than half of its timeout. */
    private boolean mustWait(RegisterWriterRequest request, Reservation reservation) {
        RegisterOperationType type = request.type();
        boolean isPlainChange = type == RegisterOperationType.PUT_IF_ABSENT
                || type == RegisterOperationType.REPLACE
                || type == RegisterOperationType.REMOVE;
        return isPlainChange && reservation.endsAt() - context.now() <= request.timeoutNanos() / 2;
    }

    private void end(ByteKey key, Reservation reservation) {
        if (reservations.get(key) == reservation) {
            reservations.remove(key);
            reservation.heldBack().forEach(Runnable::run);
        }
    }
}
