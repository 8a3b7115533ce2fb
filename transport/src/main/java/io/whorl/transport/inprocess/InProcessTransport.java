package io.whorl.transport.inprocess;

import io.whorl.core.message.Envelope;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import io.whorl.core.spi.Transport;
import io.whorl.core.spi.TransportCounters;
import io.whorl.core.spi.TransportMemory;
import io.whorl.transport.TransportOptions;
import java.time.Duration;

/**
 * A transport between nodes in the same JVM. It uses no sockets, but the same codec as TCP. Each transport has one
 * thread, on which it calls its sink.
 */
public final class InProcessTransport implements Transport {
    private static final TransportOptions FAST_RETRY = TransportOptions.defaults()
            .withBackoff(Duration.ofMillis(2), Duration.ofMillis(20), Duration.ofMillis(100));

    private final MemoryCarrier carrier;

    /**
     * Creates a transport with a shorter backoff than {@link io.whorl.transport.TransportOptions#defaults}, because
     * connection attempts are cheap in memory.
     */
    public InProcessTransport(InProcessNetwork network, Address bind) {
        this(network, bind, FAST_RETRY);
    }

    /**
     * Creates a transport.
     *
     * @param network the network to attach to
     * @param bind the address, with an arbitrary host name; port 0 selects a free port
     * @param options the settings; {@code threads}, {@code heartbeat} and {@code deadAfter} are ignored
     * @throws IllegalStateException if the address is in use, or the network is closed
     */
    public InProcessTransport(InProcessNetwork network, Address bind, TransportOptions options) {
        carrier = new MemoryCarrier(network, bind, options);
    }

    @Override
    public void start(Sink sink) {
        carrier.start(sink);
    }

    @Override
    public Address address() {
        return carrier.address();
    }

    @Override
    public void addPeer(NodeId node, Address address) {
        carrier.registry().addPeer(node, address);
    }

    @Override
    public void removePeer(NodeId node) {
        carrier.registry().removePeer(node);
    }

    @Override
    public SendResult send(NodeId to, Envelope envelope) {
        return carrier.registry().send(to, envelope);
    }

    @Override
    public void send(Address to, Envelope envelope) {
        carrier.registry().send(to, envelope);
    }

    @Override
    public long receivedBytes(NodeId from) {
        return carrier.registry().receivedBytes(from);
    }

    @Override
    public TransportMemory memory() {
        return new TransportMemory(carrier.registry().inFlight().bytes(), 0);
    }

    @Override
    public TransportCounters counters() {
        return carrier.registry().errorLog().counters();
    }

    /**
     * {@inheritDoc} When called from its own sink, it does not wait for the thread, which exits when the sink returns.
     */
    @Override
    public void close() {
        carrier.close();
    }
}
