package io.whorl.internal.client;

import io.whorl.core.message.ClientMessage;
import io.whorl.core.message.Envelope;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport;
import java.util.ArrayList;
import java.util.List;

/** Records calls and their recipients. The test decides whether a connection is being established. */
final class RecordingTransport implements Transport {
    final List<NodeId> sent = new ArrayList<>();
    final List<ClientMessage.Call> calls = new ArrayList<>();
    boolean connecting;

    @Override
    public boolean isConnecting(NodeId node) {
        return connecting;
    }

    @Override
    public SendResult send(NodeId to, Envelope envelope) {
        sent.add(to);
        calls.add((ClientMessage.Call) envelope.message());
        return SendResult.SENT;
    }

    @Override
    public void send(Address to, Envelope envelope) {}

    @Override
    public void start(Sink sink) {}

    @Override
    public Address address() {
        throw new UnsupportedOperationException("a client does not listen");
    }

    @Override
    public void addPeer(NodeId node, Address address) {}

    @Override
    public void removePeer(NodeId node) {}

    @Override
    public void close() {}
}
