package io.whorl.transport.connection;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport.SendResult;
import io.whorl.core.spi.Transport.Sink;
import io.whorl.transport.TransportOptions;
import io.whorl.transport.codec.OutgoingEnvelope;
import io.whorl.transport.connection.Dialer.DialerOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The connections with one peer, and the incarnation of the peer that they lead to. Modified only on the registry
 * thread; {@link #send} may be called on any thread.
 *
 * <p>Messages use the oldest connection, so the messages of one sender stay in order while that connection is open. A
 * connection with outdated certificates is used only until it has a replacement; see {@link ConnectionRotation}. When
 * another incarnation of the peer connects, the connections to the previous incarnation are closed first. The node is
 * notified of the new incarnation only after all of them have closed.
 */
final class PeerConnections implements DialerOwner {
    private final NodeId node;
    private final AtomicLong receivedBytes = new AtomicLong();
    private final List<Connection> established = new ArrayList<>();
    private final List<Connection> waiting = new ArrayList<>();
    private volatile Connection active;
    private volatile Dialer dialer;

    PeerConnections(NodeId node) {
        this.node = node;
    }

    AtomicLong receivedBytes() {
        return receivedBytes;
    }

    NodeId node() {
        return node;
    }

    /** Returns true if messages can be sent. May be called on any thread. */
    boolean isConnected() {
        return active != null;
    }

    /**
     * Returns true if there is no connection, but an attempt is in progress or is about to be retried with TLS. May be
     * called on any thread.
     */
    boolean isDialing() {
        Dialer current = dialer;
        return !isConnected() && current != null && (current.isDialing() || current.isTlsRequired());
    }

    /** Like {@link #isDialing}, but also true between a TLS handshake that has timed out and the next attempt. */
    boolean isEstablishingTls() {
        Dialer current = dialer;
        return isDialing() || !isConnected() && current != null && current.hasTlsTimedOut();
    }

    /** Sends an envelope. May be called on any thread. */
    SendResult send(OutgoingEnvelope envelope) {
        Connection connection = active;
        if (connection == null) {
            return SendResult.UNREACHABLE;
        }
        return connection.send(envelope) ? SendResult.SENT : SendResult.FULL;
    }

    /** Starts maintaining a connection to the peer at the given address. */
    void startDialing(Address address, Carrier carrier, TransportOptions options) {
        if (dialer == null) {
            dialer = new Dialer(carrier, options, address, this);
            dialer.dial();
        } else {
            dialer.redirect(address);
        }
    }

    /** Stops dialing the peer. */
    void stopDialing() {
        if (dialer != null) {
            dialer.stop();
            dialer = null;
        }
    }

    boolean hasDialer() {
        return dialer != null;
    }

    /** Adds a connection that has completed its handshake. */
    void add(Connection connection, Sink sink) {
        if (!established.isEmpty() && established.get(0).incarnation() != connection.incarnation()) {
            waiting.add(connection);
            List.copyOf(established).forEach(Connection::close);
            return;
        }
        established.add(connection);
        selectActive();
        if (established.size() == 1) {
            sink.onConnected(node, connection.incarnation());
        }
        connection.open();
    }

    /** Called when one of the connections has become outdated. */
    void onOutdated() {
        selectActive();
        if (dialer != null) {
            dialer.dial();
        }
    }

    private void selectActive() {
        Optional<Connection> current = established.stream()
                .filter(candidate -> !candidate.isOutdated())
                .findFirst();
        if (current.isPresent()) {
            active = current.get();
            established.stream()
                    .filter(candidate -> candidate != active && candidate.isOutdated())
                    .forEach(Connection::drain);
        } else if (!established.contains(active)) {
            active = established.isEmpty()
                    ? null
                    : established.get(established.size() - 1); // the newest is the least likely to be draining
        }
    }

    /** Removes a closed connection. */
    void remove(Connection connection, Sink sink) {
        waiting.remove(connection);
        if (!established.remove(connection)) {
            return;
        }
        selectActive();
        if (!established.isEmpty()) {
            if (dialer != null && needsConnection()) {
                dialer.onDisconnected();
            }
            return;
        }
        sink.onDisconnected(node, connection.incarnation());
        if (!waiting.isEmpty()) {
            List<Connection> next = List.copyOf(waiting);
            waiting.clear();
            long incarnation = next.get(next.size() - 1).incarnation();
            for (Connection candidate : next) {
                if (candidate.incarnation() == incarnation) {
                    add(candidate, sink);
                } else {
                    candidate.close();
                }
            }
        } else if (dialer != null) {
            dialer.onDisconnected();
        }
    }

    /** Returns true if the peer has neither a connection nor a dialer, so that the registry can discard this object. */
    boolean isUnused() {
        return dialer == null && established.isEmpty() && waiting.isEmpty();
    }

    /** Returns every connection, including those that wait for the previous incarnation's connections to close. */
    List<Connection> connections() {
        List<Connection> all = new ArrayList<>(established);
        all.addAll(waiting);
        return all;
    }

    @Override
    public Optional<NodeId> expectedNode() {
        return Optional.of(node);
    }

    @Override
    public boolean needsConnection() {
        return waiting.isEmpty() && established.stream().allMatch(Connection::isOutdated);
    }

    @Override
    public void onDialFailure(Dialer.DialFailure failure) {}
}
