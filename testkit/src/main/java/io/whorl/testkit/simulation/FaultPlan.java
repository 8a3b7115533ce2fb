package io.whorl.testkit.simulation;

import io.whorl.testkit.simulation.faults.MemberFaults;
import io.whorl.testkit.simulation.world.SplitMixRandom;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The fault classes of a run of the protocol, together with a cluster in which they can occur.
 *
 * @param enabled the fault classes to inject
 * @param options the options of the run
 * @param needsSpareReplicas true if every bucket must keep its quorums without one of its replicas
 */
record FaultPlan(Set<FaultClass> enabled, SimulationOptions options, boolean needsSpareReplicas) {
    /**
     * Among the swarm runs whose faults need a spare replica, the fraction whose buckets all get one. In the others, a
     * quorum may need every replica, and a host is lost only if no such quorum includes it.
     */
    private static final double SPARE_REPLICA_PROBABILITY = 0.85;

    /**
     * Draws the plan. Half of the swarm runs may move slots. Only runs without moves roll disks back, or lose disks without
     * replacing them.
     */
    static FaultPlan draw(Faults faults, SimulationOptions drawn, SplitMixRandom random) {
        Set<FaultClass> enabled = faults.enabledClasses(random);
        enabled.removeAll(drawn.impossibleFaults());
        boolean isSwarm = faults.equals(Faults.swarm());
        if (isSwarm && random.fork("membership").chance(0.5)) {
            enabled.removeAll(MemberFaults.SLOT_MOVING_FAULTS);
        }
        if (!Collections.disjoint(enabled, MemberFaults.SLOT_MOVING_FAULTS)) {
            // In these runs a lost host is removed, and a node that has just joined cannot detect a rolled-back disk.
            enabled.removeAll(EnumSet.of(FaultClass.LOST_DISK, FaultClass.ROLLED_BACK_DISK));
        }
        if (enabled.contains(FaultClass.FLIPPED_BYTE)) {
            // A quarantined replica needs more peers than remain after a host is permanently lost.
            enabled.remove(FaultClass.LOST_DISK);
        }
        if (drawn.nodes() == 1 && !enabled.contains(FaultClass.JOIN)) {
            enabled.remove(FaultClass.LEAVE);
            enabled.removeAll(MemberFaults.HOST_LOSSES);
        }
        boolean needsSpareReplicas = destroysCopies(enabled, drawn)
                && drawn.nodes() > 1
                && (!isSwarm || random.fork("spare").chance(SPARE_REPLICA_PROBABILITY));
        return new FaultPlan(enabled, needsSpareReplicas ? drawn.withSpareReplicas() : drawn, needsSpareReplicas);
    }

    /** Returns true if the faults lose hosts, or would corrupt the only replica of a bucket. */
    private static boolean destroysCopies(Set<FaultClass> enabled, SimulationOptions options) {
        return !Collections.disjoint(enabled, MemberFaults.HOST_LOSSES)
                || (enabled.contains(FaultClass.FLIPPED_BYTE)
                        && options.buckets().stream().anyMatch(bucket -> bucket.replicas() == 1));
    }
}
