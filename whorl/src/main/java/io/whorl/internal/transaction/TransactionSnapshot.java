package io.whorl.internal.transaction;

import io.whorl.api.Transaction;
import io.whorl.core.feature.transaction.RegisterAddress;
import io.whorl.internal.platform.Platform;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Values of registers that existed together at one instant during a call of {@code transact}. A run that reads only these, and
 * writes nothing, takes effect at that instant. It needs no validation, so it commits even if it loses its reservations.
 *
 * <p>The snapshot is empty unless the previous run has only read. Confined to the transaction's thread.
 */
final class TransactionSnapshot {
    private static final int TRIES_BETWEEN_PAUSES = 3;

    private final Platform platform;
    private final TransactionRequests requests;
    private final Map<RegisterAddress, UsedRegister> registers = new TreeMap<>();
    private int readOnlyConflicts;
    private boolean isExtensible;
    private boolean hasTriedToExtend;

    TransactionSnapshot(Platform platform, TransactionRequests requests) {
        this.platform = platform;
        this.requests = requests;
    }

    /**
     * Reads the registers for the next run: those of the failed run, and then those of earlier ones, because the body may
     * alternate between them. Fails like a read.
     */
    void takeAfter(List<UsedRegister> used) {
        List<UsedRegister> known =
                Stream.concat(used.stream(), registers.values().stream()).toList();
        registers.clear();
        isExtensible = false;
        if (used.stream().anyMatch(UsedRegister::isChanged)) {
            return;
        }
        for (UsedRegister register : known) {
            if (registers.size() < Transaction.MAX_REGISTERS) {
                registers.putIfAbsent(register.address(), new UsedRegister(register.bucket(), register.key()));
            }
        }
        readOnlyConflicts++;
        isExtensible = shouldExtend();
        hasTriedToExtend = isExtensible;
        take(List.copyOf(registers.values()));
        if (readOnlyConflicts == 1) {
            // Most bodies read the same registers again, and need not hold up their writers.
            requests.releaseReservations();
        }
    }

    /**
     * Extending costs a validation for each read. It is worth that if the body is slow, or if a run has failed
     * despite its reservations. If extending has just failed for a fast body, the next run relies on its reservations instead.
     */
    private boolean shouldExtend() {
        return requests.wasBodySlow() ? readOnlyConflicts > 1 : readOnlyConflicts > 2 && !hasTriedToExtend;
    }

    /**
     * Reads the registers until a second read confirms them all. Other transactions can change one in between, and so can
     * a writer that has no time to wait. Pauses then let the writers of the others continue.
     */
    private void take(List<UsedRegister> all) {
        while (true) {
            long startedAt = platform.nanoTime();
            for (int tries = 0; tries < TRIES_BETWEEN_PAUSES; tries++) {
                requests.read(all);
                if (requests.validate(all)) {
                    return;
                }
            }
            requests.releaseReservations();
            requests.pause(Math.max(1, Math.min(platform.nanoTime() - startedAt, requests.remainingNanos() / 4)));
        }
    }

    Optional<UsedRegister> find(RegisterAddress address) {
        return Optional.ofNullable(registers.get(address));
    }

    /** Tries to add registers that the body has just read. That moves the snapshot's instant to the present. */
    void extend(List<UsedRegister> added) {
        if (isExtensible && !added.isEmpty()) {
            List<UsedRegister> all = new ArrayList<>(registers.values());
            all.addAll(added);
            isExtensible = requests.validate(all);
            if (isExtensible) {
                added.forEach(register -> registers.put(register.address(), register));
            }
        }
    }

    /** Returns true if a run has changed nothing, and has all its values from this snapshot. */
    boolean covers(Collection<UsedRegister> used) {
        return !registers.isEmpty()
                && used.stream()
                        .allMatch(register -> !register.isChanged() && registers.get(register.address()) == register);
    }
}
