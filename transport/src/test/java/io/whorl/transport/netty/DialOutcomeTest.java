package io.whorl.transport.netty;

import static io.whorl.support.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.whorl.core.message.ClusterMessage.EpochBeacon;
import io.whorl.core.message.Envelope;
import io.whorl.core.ring.Address;
import io.whorl.transport.RecordingNode;
import io.whorl.transport.TransportContract;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DialOutcomeTest {
    private final AtomicInteger lookups = new AtomicInteger();
    private final List<RecordingNode> nodes = new ArrayList<>();
    private final RecordingNode node = start("cluster", 1);

    @AfterEach
    void close() {
        nodes.forEach(RecordingNode::close);
    }

    @Test
    void a_node_learns_which_peer_a_contact_point_leads_to() {
        RecordingNode peer = start("cluster", 2);

        Address name = dial("known", peer);
        node.awaitUp(peer);
        peer.awaitUp(node);

        assertThat(node.dialOutcomes()).containsEntry(name, "reached " + peer.id());
        assertThat(peer.dialOutcomes()).isEmpty();
        await().until(() ->
                List.of(peer.address()).equals(node.resolvedAddresses().get(name)));
    }

    @Test
    void a_node_learns_which_contact_point_has_rejected_it() {
        Address name = dial("known", start("other", 2));

        await().until(() -> node.dialOutcomes().containsKey(name));

        assertThat(node.dialOutcomes()).containsEntry(name, "rejected");
        assertThat(node.links()).isEmpty();
    }

    @Test
    void a_node_learns_that_a_contact_point_is_itself() {
        Address name = dial("known", node);

        await().untilAsserted(() -> assertThat(node.dialOutcomes()).containsEntry(name, "self"));
    }

    @Test
    void a_node_learns_that_a_contact_point_does_not_resolve() {
        Address name = dial("unknown", node);

        await().untilAsserted(() -> assertThat(node.resolvedAddresses()).containsEntry(name, List.of()));
    }

    @Test
    void a_name_with_several_addresses_is_not_taken_for_the_node_itself() {
        dial("shared", node);

        // One lookup is reported to the node, and each attempt needs another.
        await().until(() -> lookups.get() > 2);

        assertThat(node.dialOutcomes()).isEmpty();
    }

    private Address dial(String host, RecordingNode target) {
        Address name = new Address(host, target.address().port());
        node.transport().send(name, new Envelope(0, 0, new EpochBeacon()));
        return name;
    }

    private RecordingNode start(String cluster, long id) {
        NettyTransport transport = new NettyTransport(
                Optional.of(new Address("127.0.0.1", 0)),
                TransportContract.options(),
                new DefaultThreadFactory("whorl-net", true),
                NettyMemory.defaults(),
                Optional.empty(),
                SocketProvider.best(),
                this::lookUp);
        RecordingNode started = new RecordingNode(transport, cluster, id, 11 * id).start();
        nodes.add(started);
        return started;
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        return switch (host) {
            case "known" -> new InetAddress[] {loopback};
            case "shared" -> new InetAddress[] {loopback, loopback};
            default -> throw new UnknownHostException(host);
        };
    }
}
