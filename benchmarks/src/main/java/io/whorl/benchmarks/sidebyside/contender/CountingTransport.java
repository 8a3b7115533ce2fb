package io.whorl.benchmarks.sidebyside.contender;

import io.whorl.core.message.Envelope;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport;
import io.whorl.core.spi.TransportCertificate;
import io.whorl.core.spi.TransportCounters;
import io.whorl.core.spi.TransportMemory;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** Counts the messages that a node sends to other nodes. Counting allocates nothing. */
final class CountingTransport implements Transport {
    private final Transport transport;
    private final LongAdder messages;

    CountingTransport(Transport transport, LongAdder messages) {
        this.transport = transport;
        this.messages = messages;
    }

    @Override
    public SendResult send(NodeId to, Envelope envelope) {
        messages.increment();
        return transport.send(to, envelope);
    }

    @Override
    public void send(Address to, Envelope envelope) {
        messages.increment();
        transport.send(to, envelope);
    }

    @Override
    public void start(Sink sink) {
        transport.start(sink);
    }

    @Override
    public Address address() {
        return transport.address();
    }

    @Override
    public void addPeer(NodeId node, Address address) {
        transport.addPeer(node, address);
    }

    @Override
    public void removePeer(NodeId node) {
        transport.removePeer(node);
    }

    @Override
    public boolean isConnecting(NodeId node) {
        return transport.isConnecting(node);
    }

    @Override
    public boolean isEstablishingTls(NodeId node) {
        return transport.isEstablishingTls(node);
    }

    @Override
    public TransportCounters counters() {
        return transport.counters();
    }

    @Override
    public long receivedBytes(NodeId from) {
        return transport.receivedBytes(from);
    }

    @Override
    public TransportMemory memory() {
        return transport.memory();
    }

    @Override
    public Optional<TransportCertificate> certificate() {
        return transport.certificate();
    }

    @Override
    public void close() {
        transport.close();
    }
}
