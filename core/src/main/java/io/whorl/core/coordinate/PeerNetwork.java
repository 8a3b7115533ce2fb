package io.whorl.core.coordinate;

import io.whorl.core.congestion.LargeRecordTurn;
import io.whorl.core.liveness.PeerMonitor;
import io.whorl.core.message.Message;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport.SendResult;

/** This node's connections to the other nodes, and its view of their health. Shared by all lanes, and thread-safe. */
public interface PeerNetwork {

    /** Returns true if the node is connected, not shutting down, and not marked dead. Always true for this node. */
    boolean isReachable(NodeId node);

    /**
     * Returns true if the node is reachable, or may be starting together with this node: this node has just started,
     * has not been connected to it yet, and has not marked it dead.
     */
    boolean isExpected(NodeId node);

    /** Returns true if the node is connected and not shutting down. It may be marked dead. */
    boolean isConnected(NodeId node);

    /**
     * Returns true if the node is not reachable, but may be running: this node is still making its first connections, or the
     * node has just connected and is still marked dead.
     */
    boolean isArriving(NodeId node);

    /** Returns the epoch that the node knew when it last connected, or 0. */
    long handshakeEpoch(NodeId node);

    /** Returns true if the node is suspected, or does not respond to this node's probes. */
    boolean isSuspected(NodeId node);

    /** Returns true if the node, which may be this one, has announced that it is too slow to lead updates and registers. */
    boolean isDemoted(NodeId node);

    /** Returns true if no message of any kind has arrived from that node within the last {@code nanos}. */
    boolean isQuiet(NodeId node, long nanos);

    /** Returns the round-trip time of the last probe that the node answered, or 0 if it has answered none. */
    long roundTripNanos(NodeId node);

    /** Returns the round-trip time to a member in a distant zone, such as another region, and 0 for any other node. */
    long distanceNanos(NodeId node);

    /** Returns true if {@link #distanceNanos} is positive for any member. */
    boolean hasDistantPeers();

    /** Returns true if both this node and the given one, which must be connected, run a release with that level. */
    boolean supportsLevel(NodeId node, int level);

    /** Returns the monitor that the requests of all lanes feed. */
    PeerMonitor monitor();

    /** Returns the turn that the transfers of all lanes share. */
    LargeRecordTurn largeRecordTurn();

    /** Returns the incarnation of this node. */
    long ownIncarnation();

    /** Returns true if a hint on some member may still deliver a write that no replica knows of. */
    boolean mayHintsBeInFlight();

    /** Asks the failure detector to probe a node, because a request to that node has timed out. */
    void probe(NodeId node);

    /**
     * Sends a message to the currently connected incarnation of a node.
     *
     * @param epoch the newest epoch that the sending lane knows, on which the message is based
     */
    SendResult send(NodeId to, long epoch, Message message);

    /**
     * Like {@link #send}, for a message that asks the node to write.
     *
     * @param deadlineNanos the time of this node's monotonic clock after which the write must not begin
     */
    SendResult forward(NodeId to, long epoch, Message message, long deadlineNanos);

    /** Returns the clock on which peers and clients state the deadlines of their writes. */
    DeadlineClock deadlineClock();

    /** Sends a response to the given incarnation of a node, and never to another incarnation. */
    SendResult respond(NodeId to, long incarnation, long epoch, Message message);

    /** Returns a request number that is greater than all previous ones. */
    long nextRequestNumber();

    /**
     * Returns a number for a forwarded write. Forwards have their own sequence, by which the receiver detects
     * duplicates.
     */
    long nextForwardNumber();
}
