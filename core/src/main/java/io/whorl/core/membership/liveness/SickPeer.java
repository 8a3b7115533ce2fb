package io.whorl.core.membership.liveness;

import io.whorl.core.ring.NodeId;

/**
 * A peer that requests avoid, and the reason.
 *
 * @param nanos the length of the silence, of the pause or of a round trip, depending on the symptom
 */
public record SickPeer(NodeId id, Symptom symptom, long nanos) {

    /** What the {@link PeerMonitor} has observed. */
    public enum Symptom {
        /** The peer is connected, but answers no request. */
        SILENT,
        /** The peer answers again, but was silent a moment ago. */
        PAUSED,
        /** The peer answers far more slowly than the others. */
        SLOW
    }
}
