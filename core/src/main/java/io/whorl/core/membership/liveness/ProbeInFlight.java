package io.whorl.core.membership.liveness;

import io.whorl.core.ring.NodeId;
import java.util.Set;
import java.util.TreeSet;

/** A probe that this node has started and that has not been acknowledged yet. */
final class ProbeInFlight {
    final long number;
    final MemberView target;
    final long startedAt;
    final long endsAt;
    /** The time at which the indirect probes start. */
    long indirectAt;

    boolean indirect;
    int indirectProbers;
    /** The indirect probers that have sent no nack, and whose silence suggests a problem on this node. */
    final Set<NodeId> awaitedNacks = new TreeSet<>();

    ProbeInFlight(long number, MemberView target, long startedAt, long indirectAt, long endsAt) {
        this.number = number;
        this.target = target;
        this.startedAt = startedAt;
        this.indirectAt = indirectAt;
        this.endsAt = endsAt;
    }

    long wakeAt() {
        return indirect ? endsAt : Math.min(indirectAt, endsAt);
    }
}
