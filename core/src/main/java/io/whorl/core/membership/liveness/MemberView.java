package io.whorl.core.membership.liveness;

import io.whorl.core.message.LivenessMessage.LivenessUpdate;
import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.ring.NodeId;

/** This node's view of another member. Mutable, and owned by one detector. */
final class MemberView {
    private static final long NEVER = -1;
    /** The number of consecutive missed probes that mark a link as bad. A single lost message is not evidence. */
    private static final int BAD_LINK_MISSES = 2;

    final NodeId id;
    /** The incarnation to which this view applies, or 0 if none is known yet. */
    long processIncarnation;

    /** The member's zone if that differs from this node's, and otherwise null. */
    String otherZone;

    long refutationCounter;
    PeerStatus status = PeerStatus.ALIVE;
    long since;
    Suspicion suspicion;
    /** The incarnation to which this node is connected, or 0 if there is no connection. */
    long connectedIncarnation;
    /** The probe of this member that is in flight, or null. */
    ProbeInFlight probe;
    /** The number of consecutive probes that the member has not acknowledged directly. */
    int misses;

    /** Whether this incarnation has announced its shutdown and disconnected. */
    boolean shutDown;

    long roundTrip = NEVER;
    private long heardAt = NEVER;

    MemberView(NodeId id, long now) {
        this.id = id;
        this.since = now;
    }

    boolean isInOtherZone() {
        return otherZone != null;
    }

    boolean isConnected() {
        return connectedIncarnation != 0;
    }

    boolean isDirect() {
        return misses < BAD_LINK_MISSES;
    }

    /**
     * Returns true if the member is alive and connected, but requests try it last because it misses this node's direct
     * probes.
     */
    boolean isAvoided() {
        return status == PeerStatus.ALIVE && isConnected() && !isDirect();
    }

    void recordContact(long now) {
        heardAt = now;
    }

    /** Returns true if a message from the member has arrived at or after the given time. */
    boolean wasHeardSince(long instant) {
        return heardAt != NEVER && heardAt >= instant;
    }

    /** Shifts the timestamps forward, so that a pause of this node does not count against the member. */
    void shift(long nanos) {
        if (heardAt != NEVER) {
            heardAt += nanos;
        }
        if (suspicion != null) {
            suspicion.shift(nanos);
        }
    }

    /** Resets the view for a new incarnation of the member. */
    void reset(long newIncarnation) {
        processIncarnation = newIncarnation;
        refutationCounter = 0;
        suspicion = null;
        misses = 0;
        shutDown = false;
        roundTrip = NEVER;
        heardAt = NEVER;
    }

    /** Returns the member's current status as an update that is attributed to the given node. */
    LivenessUpdate toUpdate(NodeId reporter) {
        return new LivenessUpdate(id, processIncarnation, refutationCounter, status, reporter);
    }

    MemberLiveness snapshot() {
        return new MemberLiveness(
                id, status, since, processIncarnation, refutationCounter, isConnected(), isDirect(), roundTrip);
    }
}
