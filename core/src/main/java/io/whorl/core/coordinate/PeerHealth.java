package io.whorl.core.coordinate;

import io.whorl.core.ring.ClusterLevel;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Lane;

/**
 * What one shard knows about the responsiveness of the other nodes. It combines the node's failure detector with the
 * timeouts and latencies of the shard's own requests. Coordinators use it to choose which nodes to ask first, and how
 * long to wait. Confined to the shard's lane.
 */
public final class PeerHealth {
    /** A peer that has sent nothing for this long is quiet. */
    private static final long QUIET_NANOS = 1_500_000_000L;

    private final Lane lane;
    private final PeerNetwork network;
    private final SilentPeers silentPeers = new SilentPeers();
    private final PeerLatencies readLatencies = new PeerLatencies();
    private final PeerLatencies writeLatencies = new PeerLatencies();

    /** @param network the node's connections and failure detector */
    public PeerHealth(Lane lane, PeerNetwork network) {
        this.lane = lane;
        this.network = network;
    }

    /** Records that a message has arrived from the peer. */
    public void onMessage(NodeId peer) {
        silentPeers.onMessage(peer, lane.nanoTime());
    }

    void onDisconnected(NodeId peer) {
        silentPeers.onDisconnected(peer);
    }

    /** Takes a latency sample if the response belongs to a request that is being timed. */
    void onResponse(NodeId peer, long requestNumber) {
        long now = lane.nanoTime();
        readLatencies.onResponse(peer, requestNumber, now);
        writeLatencies.onResponse(peer, requestNumber, now);
    }

    /**
     * Records that the peer has not responded in time, and has it probed. The peer is {@linkplain #isSilent silent}
     * until its next message.
     */
    public void onTimeout(NodeId peer, long sentAt) {
        silentPeers.onTimeout(peer, sentAt, lane.nanoTime());
        network.probe(peer);
    }

    /**
     * Returns true if the peer is suspected, or has sent nothing since a request to it timed out. Such a peer is asked
     * last.
     */
    public boolean isSilent(NodeId peer) {
        return silentPeers.isSilent(peer) || network.isSuspected(peer);
    }

    /**
     * Returns true if the peer is suspected, or if requests to it have timed out recently and it has sent nothing for a
     * second or more.
     *
     * <p>All members soon agree on which peers are unresponsive. They need not agree on which are {@linkplain #isSilent
     * silent}: a request may have had less time than a round trip takes, and a node that asks a peer last may never
     * hear from it.
     */
    public boolean isUnresponsive(NodeId peer) {
        return silentPeers.isLongSilent(peer, lane.nanoTime()) || network.isSuspected(peer);
    }

    /**
     * Returns true if the peer is unresponsive or quiet, so that it may be on the other side of a network partition.
     */
    public boolean isUncertain(NodeId peer) {
        return isUnresponsive(peer) || network.isQuiet(peer, QUIET_NANOS);
    }

    /** Returns true if the peer is both unresponsive and quiet. */
    public boolean isProbablyUnreachable(NodeId peer) {
        return isUnresponsive(peer) && network.isQuiet(peer, QUIET_NANOS);
    }

    /** Returns the time since the peer's last message to this lane. */
    public long silenceNanos(NodeId peer) {
        return silentPeers.silenceNanos(peer, lane.nanoTime());
    }

    /**
     * Returns false if the peer is closing, disconnected or silent. The failure detector alone does not decide that, because
     * a node that has just restarted serves requests while it is still suspected, or marked dead.
     */
    public boolean mayBeServing(NodeId peer) {
        if (silentPeers.isLongSilent(peer, lane.nanoTime())) {
            return false;
        }
        return network.isReachable(peer)
                ? !network.isSuspected(peer) || !network.isQuiet(peer, QUIET_NANOS)
                : network.isArriving(peer);
    }

    /** See {@link PeerNetwork#isConnected}. */
    boolean isConnected(NodeId peer) {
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

    /** Returns how long the peers usually take to respond to a read. */
    public PeerLatencies readLatencies() {
        return readLatencies;
    }

    /** Returns how long the peers usually take to acknowledge a write. */
    public PeerLatencies writeLatencies() {
        return writeLatencies;
    }
}
