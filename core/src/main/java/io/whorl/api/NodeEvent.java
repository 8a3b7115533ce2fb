package io.whorl.api;

import java.util.Optional;

/**
 * A change in a node or its cluster, as observed by that node. Events identify nodes by the id that
 * {@code Whorl.nodeId()} returns.
 */
public sealed interface NodeEvent {

    /**
     * A member is not responding, and will be marked dead unless it responds soon. Until then, requests try it last.
     */
    record MemberSuspected(String node) implements NodeEvent {}

    /**
     * A member was marked dead, or has shut down. Fallback nodes take its place until it returns. The ring does not
     * change.
     */
    record MemberDied(String node) implements NodeEvent {}

    /** A member that was suspect, dead or cut off is responding again. */
    record MemberReturned(String node) implements NodeEvent {}

    /** A node has joined the cluster. Slots begin to move to it. */
    record MemberJoined(String node, String address) implements NodeEvent {}

    /** A member is leaving. Its slots move to other members. */
    record MemberLeaving(String node) implements NodeEvent {}

    /** A leaving member has transferred all of its data and has left the cluster. */
    record MemberLeft(String node) implements NodeEvent {}

    /**
     * A member was removed as permanently lost, and its slots are rebuilt on other members. It can never rejoin under
     * the same id.
     */
    record MemberRemoved(String node) implements NodeEvent {}

    /**
     * A slot has begun to move to or from this node. A move that finishes before this node learns of it produces no
     * event.
     */
    record MoveBegun(int partition, MoveKind kind, Optional<String> from, Optional<String> to) implements NodeEvent {}

    /**
     * A slot has finished moving to or from this node. If {@code done} is false, the move was aborted and may start
     * again.
     */
    record MoveEnded(int partition, MoveKind kind, Optional<String> from, Optional<String> to, boolean done)
            implements NodeEvent {}

    /** The cluster is stable: all moves have finished, and all former replicas have been dropped. */
    record ClusterAtRest(long epoch) implements NodeEvent {}

    /**
     * This node has handed off its last hint for a member. {@code hints} is the number handed off since the member
     * returned.
     */
    record HintsHandedOver(String node, long hints) implements NodeEvent {}

    /** A replica on this node that was lagging or quarantined is complete again. */
    record ReplicaCaughtUp(String bucket, int partition) implements NodeEvent {}

    /**
     * A replica on this node has unreadable data and was quarantined. It serves no requests until it is rebuilt from
     * its peers.
     */
    record ReplicaInDoubt(String bucket, int partition, String reason) implements NodeEvent {}

    /**
     * Data is lost, because its last copy was damaged, or on a removed or replaced member. Reads of these keys find
     * nothing. Every node emits this event, and is unhealthy until an operator accepts the loss with
     * {@code Whorl.acceptLoss}.
     */
    record DataLost(DataLoss loss) implements NodeEvent {}

    /** The disk is nearly full. The node rejects writes until space is available, and continues to serve reads. */
    record StorageFull(String detail) implements NodeEvent {}

    /** The disk has enough free space again. */
    record StorageHasSpace() implements NodeEvent {}

    /** The subscriber was too slow, so the oldest events in its queue were dropped. {@code events} is their number. */
    record EventsMissed(long events) implements NodeEvent {}

    /** This node has stopped itself or was closed. This is always the last event. */
    record NodeStopped(String reason) implements NodeEvent {}
}
