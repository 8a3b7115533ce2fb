package io.whorl.testkit.simulation.world;

import io.whorl.api.NodeEvent;
import java.util.Set;
import java.util.TreeSet;

/** Counts the probes that the events of one process show. */
final class EventProbes {
    private final ProbeCounters probes;
    private final Set<String> quarantinedReplicas = new TreeSet<>();

    EventProbes(ProbeCounters probes) {
        this.probes = probes;
    }

    void onEvent(NodeEvent event) {
        probes.hitIf(Probe.MEMBER_SUSPECTED, event instanceof NodeEvent.MemberSuspected);
        probes.hitIf(Probe.MEMBER_DIED, event instanceof NodeEvent.MemberDied);
        probes.hitIf(Probe.MEMBER_RETURNED, event instanceof NodeEvent.MemberReturned);
        if (event instanceof NodeEvent.ReplicaInDoubt quarantined) {
            probes.hit(Probe.REPLICA_QUARANTINED);
            quarantinedReplicas.add(quarantined.bucket() + "/" + quarantined.partition());
        } else if (event instanceof NodeEvent.ReplicaCaughtUp caughtUp) {
            probes.hitIf(
                    Probe.QUARANTINE_REPAIRED,
                    quarantinedReplicas.remove(caughtUp.bucket() + "/" + caughtUp.partition()));
        }
    }
}
