package io.whorl.storage;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.LossConsent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The damaged table files of a database by their state, and the consent to the loss of their entries. Thread-safe. */
final class DamageLedger implements LossConsent {

    /** The files that {@link DamagedTables} has to examine or repair. */
    final Set<String> pending = ConcurrentHashMap.newKeySet();

    /** The files whose repair lacks consent, each with the replicas that would lose entries. */
    final Map<String, List<ReplicaId>> postponed = new ConcurrentHashMap<>();

    final Set<String> beyondRepair = ConcurrentHashMap.newKeySet();

    /** The damaged files of the dot logs. Scans of such a file may fail even after a salvage, which would stop the node. */
    final Set<String> dotLogs = ConcurrentHashMap.newKeySet();

    private final Set<ReplicaId> accepted = ConcurrentHashMap.newKeySet();
    private final Runnable onConsent;
    private volatile Predicate<ReplicaId> restorable = replica -> false;

    DamageLedger(Runnable onConsent) {
        this.onConsent = onConsent;
    }

    @Override
    public boolean isWanted() {
        return !pending.isEmpty() || !postponed.isEmpty() || !beyondRepair.isEmpty();
    }

    @Override
    public void setRestorable(Predicate<ReplicaId> replicas) {
        restorable = replicas;
        signalConsent();
    }

    @Override
    public void setAccepted(ReplicaId replica, boolean isAccepted) {
        if (isAccepted) {
            accepted.add(replica);
            signalConsent();
        } else {
            accepted.remove(replica);
        }
    }

    private void signalConsent() {
        if (postponed.values().stream().anyMatch(this::coversBlocks)) {
            onConsent.run();
        }
    }

    @Override
    public boolean delaysSalvage(ReplicaId replica) {
        return !pending.isEmpty()
                || postponedReplicas().anyMatch(replica::equals)
                || (!beyondRepair.isEmpty() && !coversRange(replica));
    }

    @Override
    public boolean coversRange(ReplicaId replica) {
        return accepted.contains(replica)
                || (restorable.test(replica) && beyondRepair.stream().noneMatch(dotLogs::contains));
    }

    boolean coversBlocks(List<ReplicaId> replicas) {
        return replicas.stream().allMatch(restorable.or(accepted::contains));
    }

    Stream<ReplicaId> postponedReplicas() {
        return postponed.values().stream().flatMap(List::stream);
    }
}
