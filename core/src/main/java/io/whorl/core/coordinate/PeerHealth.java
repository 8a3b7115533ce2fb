package io.whorl.core.coordinate;

import io.whorl.core.liveness.PeerMonitor;
import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.NodeId;

/**
 * What coordinators know about the other nodes. It combines the node's connections, its failure detector and its
 * {@link PeerMonitor}, and has no state of its own.
 */
public final class PeerHealth {
    /** How long a request waits for a peer that {@linkplain #isArriving may be about to connect}. */
    public static final long MAX_ARRIVAL_NANOS = 1_000_000_000L;

    /** A peer that has sent nothing for this long is quiet. */
    private static final long QUIET_NANOS = 1_500_000_000L;

    private final PeerNetwork network;
    private final PeerMonitor monitor;

    public PeerHealth(PeerNetwork network) {
        this.network = network;
        this.monitor = network.monitor();
    }

    public PeerMonitor monitor() {
        return monitor;
    }

    /** Has the failure detector probe a peer that has let a request time out. */
    public void onTimeout(NodeId peer) {
        network.probe(peer);
    }

    /** Returns true if the peer is suspected or silent. */
    public boolean isUnresponsive(NodeId peer) {
        return monitor.isSilent(peer) || network.isSuspected(peer);
    }

    /** Returns true if the next replica node should coordinate updates, or write registers, in place of the peer. */
    public boolean isUnfitToLead(NodeId peer) {
        return isStalling(peer) || isDemoted(peer);
    }

    /** Returns true if the peer is suspected, or is or was just silent. */
    public boolean isStalling(NodeId peer) {
        return monitor.isStalling(peer) || network.isSuspected(peer);
    }

    /** See {@link PeerNetwork#isDemoted}. */
    public boolean isDemoted(NodeId node) {
        return network.isDemoted(node);
    }

    /**
     * Returns true if the peer has stopped responding, or is suspected or quiet, so that it may be paused or on the other side of a network partition.
     */
    public boolean isUncertain(NodeId peer) {
        return monitor.silenceNanos(peer) > 0 || network.isSuspected(peer) || network.isQuiet(peer, QUIET_NANOS);
    }

    /** Returns true if the peer is both unresponsive and quiet. */
    public boolean isProbablyUnreachable(NodeId peer) {
        return isUnresponsive(peer) && network.isQuiet(peer, QUIET_NANOS);
    }

    /**
     * Returns false if the peer is closing, disconnected, dead or presumed down. A suspicion does not count, because a pause
     * causes one too. A node that has just restarted serves requests while it is still marked dead.
     */
    public boolean mayBeServing(NodeId peer) {
        return !monitor.isPresumedDown(peer) && (network.isReachable(peer) || network.isArriving(peer));
    }

    /** See {@link PeerNetwork#isConnected}. */
    public boolean isConnected(NodeId peer) {
        return network.isConnected(peer);
    }

    /** See {@link PeerNetwork#isArriving}. */
    public boolean isArriving(NodeId peer) {
        return network.isArriving(peer);
    }

    /** See {@link PeerNetwork#handshakeEpoch}. */
    long handshakeEpoch(NodeId peer) {
        return network.handshakeEpoch(peer);
    }

    /** Returns true if the peer understands claims, and the reports of {@link UpdateFences}. */
    public boolean supportsWriteOrder(NodeId peer) {
        return network.supportsLevel(peer, ClusterLevel.WRITE_ORDER);
    }

    /** See {@link PeerNetwork#isExpected}. */
    public boolean isExpected(NodeId peer) {
        return network.isExpected(peer);
    }

    /** Returns the round-trip time of the last probe that the peer answered, or 0 if it has answered none. */
    public long roundTripNanos(NodeId peer) {
        return network.roundTripNanos(peer);
    }

    /** See {@link PeerNetwork#distanceNanos}. */
    public long distanceNanos(NodeId peer) {
        return network.distanceNanos(peer);
    }

    /** Returns true if the peer is in another zone, and that zone is farther away than an availability zone would be. */
    public boolean isDistant(NodeId peer) {
        return network.distanceNanos(peer) > 0;
    }

    /** Returns true if any member is {@linkplain #isDistant distant}. */
    public boolean hasDistantPeers() {
        return network.hasDistantPeers();
    }

    /** Returns true if this node may send the peer a {@link io.whorl.core.message.CrossZoneMessage}. */
    public boolean supportsCrossZoneWrites(NodeId peer) {
        return network.supportsLevel(peer, ClusterLevel.CROSS_ZONE_WRITES);
    }

    /** Returns the incarnation of this node. */
    public long ownIncarnation() {
        return network.ownIncarnation();
    }
}
