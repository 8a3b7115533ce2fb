package io.whorl.storage.damage;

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

    /** The files whose repair has to wait or has failed, each with the replicas that would lose entries. */
    final Map<String, List<ReplicaId>> postponed = new ConcurrentHashMap<>();

    final Set<String> beyondRepair = ConcurrentHashMap.newKeySet();

    /** The files for which the disk has reported a read error. */
    final Set<String> unreadable = ConcurrentHashMap.newKeySet();

    private final LossFence fence;
    private final Set<ReplicaId> accepted = ConcurrentHashMap.newKeySet();
    private final Runnable onConsent;
    private volatile Predicate<ReplicaId> restorable = replica -> false;
    private volatile boolean isReplaceable = true;

    DamageLedger(LossFence fence, Runnable onConsent) {
        this.fence = fence;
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

    @Override
    public void setReplaceable(boolean isReplaceable) {
        this.isReplaceable = isReplaceable;
    }

    boolean awaitsReplacement() {
        return isReplaceable && accepted.isEmpty();
    }

    /** Even finding the affected replicas reads a bad sector many times, which a replacement makes unnecessary. */
    boolean isLeftUnexamined(String table) {
        return unreadable.contains(table) && awaitsReplacement();
    }

    private void signalConsent() {
        if (postponed.values().stream().anyMatch(this::coversAll)) {
            onConsent.run();
        }
    }

    @Override
    public boolean delaysSalvage(ReplicaId replica) {
        return !pending.isEmpty()
                || postponed.keySet().stream().anyMatch(this::isLeftUnexamined)
                || postponedReplicas().anyMatch(replica::equals)
                || (!beyondRepair.isEmpty() && !mayLose().test(replica));
    }

    boolean coversAll(List<ReplicaId> replicas) {
        return replicas.stream().allMatch(mayLose());
    }

    /** Returns the current consent. It lasts through a repair, during which the peers cannot be asked. */
    Predicate<ReplicaId> mayLose() {
        return restorable.or(accepted::contains);
    }

    @Override
    public List<ReplicaId> replicasWithLostEntries() {
        return Stream.concat(fence.replicas(), postponedReplicas())
                .sorted()
                .distinct()
                .toList();
    }

    private Stream<ReplicaId> postponedReplicas() {
        return postponed.values().stream().flatMap(List::stream);
    }
}
