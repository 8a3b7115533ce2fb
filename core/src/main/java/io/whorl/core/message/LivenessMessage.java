package io.whorl.core.message;

import io.whorl.core.ring.NodeId;
import java.util.List;

/**
 * The messages of the SWIM failure detector. {@code number} is the request id, which the response echoes. Every message
 * carries the sender's incarnation number and piggybacks status updates about other members.
 *
 * <p>The incarnation number is SWIM's counter, which a member increments to refute a suspicion. It is distinct from the
 * process incarnation, which changes on every restart.
 */
public sealed interface LivenessMessage extends ClusterMessage {
    /** The maximum number of status updates in one message. */
    int MAX_UPDATES = 64;

    /** Returns the request id. */
    long number();

    /** Returns the sender's incarnation number, which only the sender increments. */
    long incarnation();

    /** Returns the sender's recent status updates about members. The sender's view of the receiver is listed first. */
    List<LivenessUpdate> updates();

    /** The liveness of a member's process. */
    enum PeerStatus {
        /** The member responds, or has not been probed yet. */
        ALIVE,
        /** The member does not respond, and is declared dead unless it refutes the suspicion in time. */
        SUSPECT,
        /** The member did not refute the suspicion in time. */
        DEAD
    }

    /**
     * A status update about a member.
     *
     * @param member the member
     * @param processIncarnation the member's process incarnation
     * @param incarnation the member's incarnation number when the update was created; an update with an older number is
     *     ignored
     * @param status the reported status
     * @param reporter the member that made the observation
     */
    record LivenessUpdate(
            NodeId member, long processIncarnation, long incarnation, PeerStatus status, NodeId reporter) {}

    /**
     * Checks whether the receiver is alive.
     *
     * @param position the sender's storage position ({@link io.whorl.core.spi.StorageEngine#position}), or 0 if not
     *     reported
     */
    record Ping(long number, long incarnation, List<LivenessUpdate> updates, long position) implements LivenessMessage {

        /** Creates a probe without a storage position. */
        public Ping(long number, long incarnation, List<LivenessUpdate> news) {
            this(number, incarnation, news, 0);
        }

        /** Returns a copy with the given storage position. */
        public Ping withPosition(long storagePosition) {
            return new Ping(number, incarnation, updates, storagePosition);
        }
    }

    /**
     * The response to {@link Ping}.
     *
     * @param wallMillis the sender's wall clock time, or 0 if not reported
     * @param position the sender's storage position, or 0 if not reported
     * @param holdsHints true if the sender stores hints for any member; false if it stores none or does not report this
     */
    record PingAck(
            long number,
            long incarnation,
            List<LivenessUpdate> updates,
            long wallMillis,
            long position,
            boolean holdsHints)
            implements LivenessMessage {

        /** Returns a copy with the given wall clock time, storage position and hint flag. */
        public PingAck withSenderState(long nowMillis, long storagePosition, boolean hints) {
            return new PingAck(number, incarnation, updates, nowMillis, storagePosition, hints);
        }
    }

    /** Asks the receiver to probe another member, and to pass on the sender's view of that member. */
    record IndirectPing(long number, long incarnation, LivenessUpdate target, List<LivenessUpdate> updates)
            implements LivenessMessage {}

    /**
     * The response to {@link IndirectPing} when the target has responded, with the target's process incarnation and
     * incarnation number.
     */
    record IndirectPingAck(
            long number,
            long incarnation,
            NodeId target,
            long targetProcessIncarnation,
            long targetIncarnation,
            List<LivenessUpdate> updates)
            implements LivenessMessage {}

    /**
     * The response to {@link IndirectPing} when the target has not responded yet. It shows that the relaying node
     * itself is alive.
     */
    record Nack(long number, long incarnation, List<LivenessUpdate> updates) implements LivenessMessage {}
}
