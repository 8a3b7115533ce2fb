package io.whorl.core.node.shard;

import io.whorl.core.feature.expiry.SweepScheduler;
import io.whorl.core.feature.register.replica.RegisterService;
import io.whorl.core.meter.Gauge;
import io.whorl.core.meter.Gauges;
import io.whorl.core.repair.AntiEntropy;
import io.whorl.core.repair.RepairLagMeter;
import io.whorl.core.repair.transfer.DrivenMoveStatus;
import io.whorl.core.replica.Replica;
import io.whorl.core.replica.ReplicaRegistry;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.store.layout.ReplicaHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reports the health of one lane's replicas, on request and through the node's gauges. */
final class LaneStatusReporter {
    /** Computing the lag compares every pair of seen-sets, so it is done only once in this many rounds. */
    private static final int ROUNDS_PER_LAG_UPDATE = 4;

    private final int lane;
    private final ReplicaRegistry replicas;
    private final AntiEntropy antiEntropy;
    private final SweepScheduler sweeps;
    private final RegisterService registers;
    private final Gauges gauges;
    private int rounds;

    LaneStatusReporter(
            int lane,
            ReplicaRegistry replicas,
            AntiEntropy antiEntropy,
            SweepScheduler sweeps,
            RegisterService registers,
            Gauges gauges) {
        this.lane = lane;
        this.replicas = replicas;
        this.antiEntropy = antiEntropy;
        this.sweeps = sweeps;
        this.registers = registers;
        this.gauges = gauges;
    }

    /**
     * Returns the status of this lane's replicas.
     *
     * @param moves the slot moves that the lane drives
     */
    LaneStatus status(List<DrivenMoveStatus> moves) {
        SortedMap<ReplicaId, String> quarantined = new TreeMap<>();
        List<ReplicaId> refilled = new ArrayList<>();
        for (Replica replica : replicas.openReplicas()) {
            replica.quarantineReason().ifPresent(reason -> quarantined.put(replica.id(), reason));
            if (replica.maintenance().isRefilled()) {
                refilled.add(replica.id());
            }
        }
        return new LaneStatus(
                lane,
                replicas.size(),
                catchingUp(),
                quarantined,
                refilled,
                antiEntropy.status(),
                moves,
                new TreeMap<>(antiEntropy.nanosSinceLastMessage()),
                registers.health(),
                sweeps.obstacle());
    }

    private int catchingUp() {
        return (int) antiEntropy.activeReplicas().stream()
                .filter(replica -> replica.health() == ReplicaHealth.BEHIND)
                .count();
    }

    /** Updates the lane's gauges. Called in every anti-entropy round. */
    void publish() {
        long quarantined = registers.health().unreadable().size();
        long logged = 0;
        long owed = 0;
        for (Replica replica : antiEntropy.activeReplicas()) {
            quarantined += replica.quarantineReason().isPresent() ? 1 : 0;
            logged += replica.logged().size();
            owed += replica.owed().size();
        }
        publishReplicaCount();
        gauges.set(Gauge.REPLICAS_IN_DOUBT, quarantined);
        gauges.set(Gauge.REPLICAS_CATCHING_UP, catchingUp());
        gauges.set(Gauge.DOTS_LOGGED, owed);
        gauges.set(Gauge.DOTS_KEPT, logged - owed);
        if (rounds++ % ROUNDS_PER_LAG_UPDATE == 0) {
            publishLag();
        }
    }

    /** Updates the gauge that a new cluster state changes, without visiting any replica. */
    void publishReplicaCount() {
        gauges.set(Gauge.REPLICAS, replicas.size());
    }

    private void publishLag() {
        RepairLagMeter meter = antiEntropy.lagMeter();
        RepairLagMeter.RepairLag lag = meter.lag();

        gauges.set(Gauge.REPLICAS_BEHIND, lag.replicas());
        gauges.set(Gauge.EVENTS_BEHIND, lag.dots());
        gauges.setZoneLags(meter.zoneLags());
        gauges.set(Gauge.STREAMS, lag.streams());
    }
}
