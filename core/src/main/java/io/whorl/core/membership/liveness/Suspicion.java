package io.whorl.core.membership.liveness;

import io.whorl.core.ring.NodeId;
import java.util.TreeSet;

/**
 * The suspicion that a member is dead. It lasts until the member refutes it or its timeout expires. Each independent
 * confirmation shortens the timeout (Lifeguard, section IV B).
 */
final class Suspicion {
    private final LivenessSettings settings;
    private final TreeSet<NodeId> accusers = new TreeSet<>();
    private long startedAt;
    private final boolean unfounded;

    /**
     * Creates a suspicion.
     *
     * @param unfounded true if this node has heard from no other member either. The problem may then be local, so the
     *     suspicion is not disseminated and never times out.
     */
    Suspicion(LivenessSettings settings, NodeId accuser, long now, boolean unfounded) {
        this.settings = settings;
        this.startedAt = now;
        this.unfounded = unfounded;
        accusers.add(accuser);
    }

    boolean isUnfounded() {
        return unfounded;
    }

    /**
     * Records a confirmation. Returns false if that node has already confirmed, or if there are enough confirmations.
     */
    boolean confirm(NodeId accuser, int members) {
        return accusers.size() <= settings.expectedConfirmations(members) && accusers.add(accuser);
    }

    /** Restarts the timeout. */
    void restart(long now) {
        startedAt = now;
    }

    /** Extends the timeout by the length of a pause of this node. */
    void shift(long nanos) {
        startedAt += nanos;
    }

    long endsAt(int members) {
        return startedAt + settings.suspicionTimeout(members, accusers.size() - 1);
    }
}
