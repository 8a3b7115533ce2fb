package io.whorl.core.membership;

import io.whorl.core.message.ClusterMessage;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps a member dialing the contact points at which it has no connection. A node that starts there without data may know no
 * other address, and would bootstrap a second cluster. It joins through this connection instead. If the node already belongs
 * to another cluster, the handshake reveals that to both sides. Runs on the cluster lane.
 */
final class ContactPointPoll {
    private static final long INTERVAL_NANOS = 1_000_000_000L;

    private final MembershipContext context;
    private final Discovery discovery;

    /** The node that was last found at each contact point. A contact remembers only the address of its latest handshake. */
    private final Map<Address, NodeId> found = new TreeMap<>();

    private boolean started;
    private boolean ended;

    ContactPointPoll(MembershipContext context, Discovery discovery) {
        this.context = context;
        this.discovery = discovery;
    }

    /** Starts polling. Only the first call has an effect. */
    void start() {
        if (!started) {
            started = true;
            scheduleNext(discovery.otherContactPoints());
        }
    }

    void stop() {
        ended = true;
    }

    private void scheduleNext(List<Address> addresses) {
        if (!addresses.isEmpty()) {
            context.schedule(INTERVAL_NANOS, this::poll);
        }
    }

    private void poll() {
        if (ended) {
            return;
        }
        List<Address> addresses = discovery.otherContactPoints();
        found.keySet().retainAll(addresses);
        found.values().removeIf(node -> !context.isConnected(node));
        for (Address address : addresses) {
            if (!found.containsKey(address)) {
                context.contacts().stream()
                        .filter(contact -> contact.isAt(address))
                        .findFirst()
                        .ifPresentOrElse(contact -> found.put(address, contact.node()), () -> sendHeartbeat(address));
            }
        }
        // A message to a name also looks up its current addresses.
        discovery.sharedHostNames().forEach(this::sendHeartbeat);
        scheduleNext(addresses);
    }

    private void sendHeartbeat(Address address) {
        context.send(address, new ClusterMessage.EpochBeacon());
    }
}
