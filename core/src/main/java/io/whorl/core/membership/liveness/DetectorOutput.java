package io.whorl.core.membership.liveness;

import io.whorl.core.message.LivenessMessage;
import io.whorl.core.message.LivenessMessage.PeerStatus;
import io.whorl.core.ring.NodeId;

/** An action that a {@link FailureDetector} requests, or an event that it reports. */
public sealed interface DetectorOutput {

    /** A message to send to an incarnation of a member. Delivery is best effort. */
    record SendMessage(NodeId to, long processIncarnation, LivenessMessage message) implements DetectorOutput {}

    /**
     * A member's status has changed.
     *
     * @param member the member's new liveness
     * @param before the previous status
     * @param lasted the duration of the previous status, in nanoseconds
     * @param reporter the node whose observation caused the change
     */
    record StatusChanged(MemberLiveness member, PeerStatus before, long lasted, NodeId reporter)
            implements DetectorOutput {}

    /** A member has shut down as announced. */
    record MemberShutDown(MemberLiveness member) implements DetectorOutput {}

    /** A member has stopped or resumed acknowledging this node's direct probes. */
    record LinkChanged(MemberLiveness member) implements DetectorOutput {}

    /**
     * A member has acknowledged a direct probe. {@code wallMillis} is its wall-clock time, or 0 if it did not report
     * one.
     */
    record ProbeAcknowledged(MemberLiveness member, long wallMillis) implements DetectorOutput {}

    /** This node was paused for the given time. */
    record Paused(long nanos) implements DetectorOutput {}

    /**
     * This node has received no message for the given time. It considers itself isolated, and declares no member dead.
     */
    record IsolationStarted(long nanos) implements DetectorOutput {}

    /** This node receives messages again after being isolated. */
    record IsolationEnded() implements DetectorOutput {}
}
