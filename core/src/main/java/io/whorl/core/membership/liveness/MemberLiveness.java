package io.whorl.core.membership.liveness;

import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.ring.NodeId;

/**
 * A snapshot of this node's view of another member.
 *
 * @param since the time of the last status change, in nanoseconds of the detector's clock
 * @param processIncarnation the member's incarnation, or 0 if none is known yet
 * @param refutationCounter the refutation counter of that incarnation
 * @param connected whether this node has a connection to the member
 * @param direct false while the member does not acknowledge this node's direct probes, although it may acknowledge
 *     indirect ones
 * @param roundTripNanos the round-trip time of the last direct probe that it acknowledged, or -1 if there was none
 */
public record MemberLiveness(
        NodeId member,
        PeerStatus status,
        long since,
        long processIncarnation,
        long refutationCounter,
        boolean connected,
        boolean direct,
        long roundTripNanos) {}
