package io.whorl.testkit.simulation.checks;

import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.testkit.simulation.Checker;
import io.whorl.testkit.simulation.checks.StoredLayout.StoredRetirement;
import io.whorl.testkit.simulation.world.Probe;
import io.whorl.testkit.simulation.world.SimulatedHost;
import java.util.List;

/** Checks that all hosts apply an actor retirement to the same dots of a replica. */
final class RetirementCheck {
    private final History history;

    RetirementCheck(History history) {
        this.history = history;
    }

    /**
     * Records that a host has applied an actor retirement, and thereby claims to have all writes of the retired actors.
     * The first host to do so must have reported for the retirement, as must all hosts that apply it on their own. The
     * other hosts receive it from one of those.
     *
     * @return true if the host's seen-set grew
     */
    boolean onRetirementApplied(SimulatedHost host, WriteBatch.PutEntry put) {
        ReplicaHistory replica = history.replica(StoredLayout.replicaOfRetirementKey(put.key()));
        StoredRetirement before = StoredLayout.retirement(host.disk().get(Space.META, put.key()));
        StoredRetirement after = StoredLayout.retirement(put.value());
        if (after.applied() <= before.applied()) {
            return false;
        }
        DotSet seen = replica.seenBy(host.index());
        DotSet retiredDots = replica.onlyRetired(seen, after.applied());
        boolean reported = after.reported() == after.applied();
        history.probes().hit(reported ? Probe.RETIREMENT_APPLIED : Probe.RETIREMENT_STREAMED);
        if (!replica.isRetirementRecorded(after.applied())) {
            requireLostEverywhere(
                    host, replica, replica.retiredDots(after.applied()).minus(retiredDots));
            replica.recordRetirement(after.applied(), retiredDots);
        } else if (reported && !retiredDots.equals(replica.retiredDots(after.applied()))) {
            history.reportViolation(
                    Checker.DIVERGED,
                    host + " applies actor retirement " + after.applied() + " to replica " + replica.id
                            + " having seen " + retiredDots + " of the retired actors, but other hosts had seen "
                            + replica.retiredDots(after.applied()));
        }
        DotSet newSeenSet = seen.join(replica.retiredDots(after.applied()));
        for (Dot dot : newSeenSet.minus(seen).dots()) {
            ReplicaHistory.KeyedEvent keyed = replica.event(dot);
            if (keyed != null) {
                keyed.event().markHeld(host.index(), host.disk().applied() + 1);
            }
        }
        replica.setSeenBy(host.index(), newSeenSet);
        return newSeenSet != seen;
    }

    /**
     * Checks that dots which an earlier retirement covered, and this one does not, are lost on every host. A host that
     * still had such a value would have it treated as deleted.
     */
    private void requireLostEverywhere(SimulatedHost retiringHost, ReplicaHistory replica, DotSet omitted) {
        for (Dot dot : omitted.dots()) {
            ReplicaHistory.KeyedEvent keyed = replica.event(dot);
            for (SimulatedHost host : keyed == null
                    ? List.<SimulatedHost>of()
                    : history.hostRegistry().inService()) {
                if (keyed.event().isHeldBy(host.index())) {
                    history.reportViolation(
                            Checker.DIVERGED,
                            retiringHost + " retires actors of replica " + replica.id + " without " + keyed.event()
                                    + ", which " + host + " has");
                }
            }
        }
    }
}
