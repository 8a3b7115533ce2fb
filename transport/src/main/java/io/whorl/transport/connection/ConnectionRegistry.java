package io.whorl.transport.connection;

import io.whorl.core.message.ClientMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.handshake.HandshakeRejection;
import io.whorl.core.message.handshake.HandshakeRejection.HandshakeRejectionType;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.spi.Transport.Sink;
import io.whorl.transport.TransportOptions;
import io.whorl.transport.codec.OutgoingEnvelope;
import io.whorl.transport.connection.InFlightBytes.InFlightTotal;
import io.whorl.transport.frame.FrameLimits;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connection management that both transports share. It tracks which peers are connected and which must be dialed,
 * and notifies the node.
 *
 * <p>Each connection runs on the thread of its pipe. Everything that concerns more than one connection runs on the
 * carrier's single registry thread. No locks are needed, and the node sees a connect, the messages and a disconnect in
 * that order.
 */
public final class ConnectionRegistry {
    private static final int MAX_CONTACT_POINTS = 256;

    private final Carrier carrier;
    private final TransportOptions options;
    private final InFlightTotal inFlight;
    private final PeerErrorLog errorLog = new PeerErrorLog();
    private final Map<NodeId, PeerConnections> peers = new ConcurrentHashMap<>();
    private final Map<Address, ContactConnection> contactPoints = new LinkedHashMap<>();
    private volatile Sink sink;
    private volatile boolean closed;

    public ConnectionRegistry(Carrier carrier, TransportOptions options) {
        this.carrier = carrier;
        this.options = options;
        this.inFlight = new InFlightTotal(options.maxTotalInFlightBytes());
    }

    public TransportOptions options() {
        return options;
    }

    /** Returns true if connections can use TLS. */
    boolean hasTls() {
        return carrier.hasTls();
    }

    /**
     * Returns the rejection for a peer that claims to be a node, if a certificate with these names does not identify a
     * member.
     */
    Optional<HandshakeRejection> checkMemberNames(List<String> names) {
        return carrier.isMember(names)
                ? Optional.empty()
                : Optional.of(new HandshakeRejection(
                        HandshakeRejectionType.MISCONFIGURED,
                        "the certificate of " + String.join(", ", names)
                                + " is a client's, not a node's: use it with connect(). A node's name must match"
                                + " members(…) and must not be in the access file"));
    }

    /** Returns the bytes in flight on all connections together. */
    public InFlightTotal inFlight() {
        return inFlight;
    }

    public PeerErrorLog errorLog() {
        return errorLog;
    }

    public Sink sink() {
        return sink;
    }

    public boolean isStarted() {
        return sink != null && !closed;
    }

    /** Starts the registry. Must be called once, before anything is sent or received. */
    public void start(Sink node) {
        if (sink != null) {
            throw new IllegalStateException("the transport has already been started; create a new one to restart");
        }
        if (closed) {
            throw new IllegalStateException("the transport is closed; create a new one");
        }
        sink = new GuardedSink(node);
        carrier.schedule(options.idleTimeout(), this::closeIdleContactPoints);
    }

    /** Stops sending messages and notifying the node. */
    public void close() {
        closed = true;
    }

    void runOnRegistryThread(Runnable task) {
        carrier.runOnRegistryThread(task);
    }

    public void addPeer(NodeId node, Address address) {
        runOnRegistryThread(() -> {
            if (isStarted() && !node.equals(sink.hello().node())) {
                peer(node).startDialing(address, carrier, options);
            }
        });
    }

    public void removePeer(NodeId node) {
        runOnRegistryThread(() -> {
            PeerConnections peer = peers.get(node);
            if (peer != null) {
                peer.stopDialing();
                removeIfUnused(peer);
            }
        });
    }

    public SendResult send(NodeId to, Envelope envelope) {
        PeerConnections peer = peers.get(to);
        if (closed || peer == null || !peer.isConnected()) {
            return SendResult.UNREACHABLE;
        }
        OutgoingEnvelope outgoing = OutgoingEnvelope.of(envelope);
        return isTooLarge(outgoing, to) ? SendResult.FULL : peer.send(outgoing);
    }

    public void send(Address to, Envelope envelope) {
        if (closed || to.equals(carrier.address())) {
            return;
        }
        OutgoingEnvelope outgoing = OutgoingEnvelope.of(envelope);
        if (isTooLarge(outgoing, to)) {
            return;
        }
        carrier.resolve(to);
        runOnRegistryThread(() -> {
            ContactConnection contactPoint = contactPoints.get(to);
            if (contactPoint == null && contactPoints.size() == MAX_CONTACT_POINTS) {
                errorLog.warnOnce(
                        "lines",
                        "no connection to {}: {}",
                        to.toString(),
                        "the limit of " + MAX_CONTACT_POINTS + " contact points is reached");
                return;
            }
            contactPoints
                    .computeIfAbsent(to, address -> new ContactConnection(address, carrier, this))
                    .send(outgoing);
        });
    }

    private boolean isTooLarge(OutgoingEnvelope outgoing, Object to) {
        int bytes = outgoing.size();
        if (bytes <= FrameLimits.MAX_MESSAGE) {
            return false;
        }
        String reason = "it has " + bytes + " bytes, but the limit is " + FrameLimits.MAX_MESSAGE;
        errorLog.warnOnce("size " + to, "a message to {} was not sent: {}", to.toString(), reason);
        return true;
    }

    // The following methods run on the registry thread, unless their comment states otherwise.

    /** Registers a connection that has completed its handshake. */
    void register(Connection connection) {
        if (connection.dialer() != null) {
            connection.dialer().onConnected();
        }
        if (closed) {
            connection.close();
            return;
        }
        peer(connection.node()).add(connection, sink);
        for (ContactConnection contactPoint : contactPoints.values()) {
            if (contactPoint.usesDialer(connection.dialer())) {
                contactPoint.onConnected(connection);
            }
        }
    }

    /** Unregisters a closed connection that had completed its handshake. */
    void unregister(Connection connection) {
        PeerConnections peer = peers.get(connection.node());
        if (closed || peer == null) {
            return;
        }
        peer.remove(connection, sink);
        removeIfUnused(peer);
        for (ContactConnection contactPoint : contactPoints.values()) {
            if (contactPoint.usesDialer(connection.dialer())) {
                contactPoint.onDisconnected();
            }
        }
    }

    /** Called when both sides have agreed to replace a connection. */
    void onOutdated(Connection connection) {
        PeerConnections peer = peers.get(connection.node());
        if (!closed && peer != null) {
            peer.onOutdated();
        }
    }

    /** Delivers one or more received messages to the node. Runs on the connection's thread. */
    void deliver(Connection from, List<Envelope> envelopes) {
        if (closed) {
            return;
        }
        if (envelopes.size() == 1) {
            sink.onReceived(from.node(), from.incarnation(), envelopes.get(0));
        } else {
            sink.onReceived(from.node(), from.incarnation(), envelopes);
        }
    }

    /** Delivers a client's call to the node. Runs on the connection's thread. */
    void deliverCall(Transport.ClientSession client, ClientMessage.Call call) {
        if (!closed) {
            sink.onCall(client, call);
        }
    }

    SendResult send(NodeId to, OutgoingEnvelope outgoing) {
        PeerConnections peer = peers.get(to);
        return peer == null ? SendResult.UNREACHABLE : peer.send(outgoing);
    }

    public boolean isDialing(NodeId node) {
        PeerConnections peer = peers.get(node);
        return peer != null && peer.isDialing();
    }

    /** See {@link PeerConnections#isEstablishingTls}. May be called on any thread. */
    public boolean isEstablishingTls(NodeId node) {
        PeerConnections peer = peers.get(node);
        return peer != null && peer.isEstablishingTls();
    }

    boolean isConnected(NodeId node) {
        PeerConnections peer = peers.get(node);
        return peer != null && peer.isConnected();
    }

    boolean hasDialer(NodeId node) {
        PeerConnections peer = peers.get(node);
        return peer != null && peer.hasDialer();
    }

    private void removeIfUnused(PeerConnections peer) {
        if (peer.isUnused()) {
            peers.remove(peer.node());
        }
    }

    private PeerConnections peer(NodeId node) {
        return peers.computeIfAbsent(node, PeerConnections::new);
    }

    private void closeIdleContactPoints() {
        if (closed) {
            return;
        }
        for (Iterator<ContactConnection> iterator = contactPoints.values().iterator(); iterator.hasNext(); ) {
            ContactConnection contactPoint = iterator.next();
            if (contactPoint.idleNanos() >= options.idleTimeout().toNanos() && !contactPoint.isDialing()) {
                iterator.remove();
                contactPoint.close();
            }
        }
        carrier.schedule(options.idleTimeout(), this::closeIdleContactPoints);
    }

    void countReceived(NodeId from, long bytes) {
        PeerConnections peer = peers.get(from);
        if (peer != null) {
            peer.receivedBytes().addAndGet(bytes);
        }
    }

    /** Returns the size of all messages that a member has sent to this node. */
    public long receivedBytes(NodeId from) {
        PeerConnections peer = peers.get(from);
        return peer == null ? 0 : peer.receivedBytes().get();
    }
}
