package io.whorl.disks;

import io.whorl.core.message.Envelope;
import io.whorl.core.message.Message;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport;
import java.util.function.Predicate;

/** Loses the messages to members that do not pass a filter. The filter runs on the sender's lane. */
record FilteringTransport(Transport delegate, Predicate<Message> filter) implements Transport {
    @Override
    public SendResult send(NodeId to, Envelope envelope) {
        return filter.test(envelope.message()) ? delegate.send(to, envelope) : SendResult.SENT;
    }

    @Override
    public void send(Address to, Envelope envelope) {
        delegate.send(to, envelope);
    }

    @Override
    public void start(Sink sink) {
        delegate.start(sink);
    }

    @Override
    public Address address() {
        return delegate.address();
    }

    @Override
    public void addPeer(NodeId node, Address address) {
        delegate.addPeer(node, address);
    }

    @Override
    public void removePeer(NodeId node) {
        delegate.removePeer(node);
    }

    @Override
    public void close() {
        delegate.close();
    }
}
