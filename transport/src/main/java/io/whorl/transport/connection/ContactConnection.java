package io.whorl.transport.connection;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.transport.codec.OutgoingEnvelope;
import io.whorl.transport.connection.Dialer.DialerOwner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The connection to a contact point: an address whose node is not known yet. It queues a few messages until the
 * connection is established. Confined to the registry thread.
 */
final class ContactConnection implements DialerOwner {
    /**
     * When the queue is full, the oldest message is dropped. Messages to a contact point are resent until it responds.
     */
    private static final int MAX_QUEUED_ENVELOPES = 8;

    private final ConnectionRegistry registry;
    private final Dialer dialer;
    private final Deque<OutgoingEnvelope> queued = new ArrayDeque<>();
    private NodeId node;
    private Connection connection;
    private long lastUsedNanos;

    ContactConnection(Address address, Carrier carrier, ConnectionRegistry registry) {
        this.registry = registry;
        this.dialer = new Dialer(carrier, registry.options(), address, this);
    }

    /** Sends an envelope now, or as soon as the contact point is connected. */
    void send(OutgoingEnvelope envelope) {
        lastUsedNanos = System.nanoTime();
        if (node != null && registry.isConnected(node)) {
            registry.send(node, envelope);
            return;
        }
        if (queued.size() == MAX_QUEUED_ENVELOPES) {
            queued.removeFirst();
        }
        queued.addLast(envelope);
        dialer.dial();
    }

    boolean usesDialer(Dialer candidate) {
        return candidate == dialer;
    }

    /** Sends the queued envelopes. Called when the connection to this contact point has been registered. */
    void onConnected(Connection established) {
        connection = established;
        node = established.node();
        while (!queued.isEmpty()) {
            registry.send(node, queued.removeFirst());
        }
    }

    /** Called when the connection to this contact point has closed. */
    void onDisconnected() {
        connection = null;
        dialer.onDisconnected();
    }

    /** Returns true if a connection attempt is in progress. */
    boolean isDialing() {
        return dialer.isDialing();
    }

    /** Returns the time since the last message was sent to this contact point. */
    long idleNanos() {
        return System.nanoTime() - lastUsedNanos;
    }

    /**
     * Drops the queued envelopes, and closes the connection unless the node has been registered as a peer in the meantime.
     */
    void close() {
        queued.clear();
        if (connection != null && !registry.hasDialer(node)) {
            connection.close();
        }
    }

    @Override
    public Optional<NodeId> expectedNode() {
        return Optional.empty();
    }

    @Override
    public boolean needsConnection() {
        return !queued.isEmpty() && connection == null;
    }

    @Override
    public void onDialFailure(Dialer.DialFailure failure) {
        if (failure == Dialer.DialFailure.REJECTED || failure == Dialer.DialFailure.SELF_CONNECTION) {
            queued.clear();
        }
    }
}
