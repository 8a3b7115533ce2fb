package io.whorl.core.node.cluster;

import io.whorl.core.config.NodeOptions;
import io.whorl.core.membership.Contact;
import io.whorl.core.message.Envelope;
import io.whorl.core.message.LivenessMessage;
import io.whorl.core.message.handshake.HandshakeRejection;
import io.whorl.core.message.handshake.HandshakeRejection.HandshakeRejectionType;
import io.whorl.core.message.handshake.Hello;
import io.whorl.core.node.runtime.NodeContext;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Ensures that only one process is accepted as a given member, even if the member's data directory was copied.
 *
 * <p>If a second process claims the identity of a connected member, the second process has to wait while the first is
 * probed. A response proves that both are running; the second process is then rejected because its identity is in use,
 * and stops. Without a response, the first process is considered dead and the second is its successor.
 *
 * <p>A member that has just disconnected may be restarting at its known address. A process that claims its identity
 * from another address is therefore accepted only after the member has been absent for {@link #RETURN_GRACE_NANOS}.
 * Callable on any thread.
 */
public final class IdentityGuard {
    /**
     * How long a member must be absent from its known address before a process at another address is accepted as that
     * member.
     */
    static final long RETURN_GRACE_NANOS = 10_000_000_000L;

    /**
     * After this time, an unresponsive process is replaced by a new process at the same address, where the old one can
     * no longer be listening.
     */
    static final long PROBE_TIMEOUT_NANOS = 2_000_000_000L;

    private final NodeContext context;
    private final MembershipHost membershipHost;
    private final ReadinessTracker readiness;
    private final AtomicLong probeIds;
    private final long startedAt;
    private final Map<NodeId, PeerHandshake> handshakes = new ConcurrentSkipListMap<>();
    private final Map<NodeId, PeerProcess> processes = new ConcurrentSkipListMap<>();

    /** The latest handshake of an accepted process, and all addresses at which this node has dialed that process. */
    private record PeerHandshake(Hello hello, List<Address> reachedAt) {
        PeerHandshake(Hello hello, Optional<Address> reachedAt) {
            this(hello, reachedAt.stream().toList());
        }

        PeerHandshake followedBy(PeerHandshake later) {
            if (later.hello.incarnation() != hello.incarnation()) {
                return later;
            }
            return new PeerHandshake(
                    later.hello,
                    Stream.concat(reachedAt.stream(), later.reachedAt.stream())
                            .distinct()
                            .toList());
        }

        Contact contact() {
            return new Contact(hello.node(), hello.address(), reachedAt, hello.cluster());
        }
    }

    /** The newest process of a member. {@code disconnectedAt} is meaningful only after the process has disconnected. */
    private record PeerProcess(
            long incarnation, boolean connected, long disconnectedAt, Optional<IdentityProbe> probe) {}

    /** A probe that was sent to a connected process because another incarnation, {@code rival}, claims its identity. */
    private record IdentityProbe(long rival, long id, long sentAt, boolean acknowledged) {}

    IdentityGuard(NodeContext context, MembershipHost membershipHost, ReadinessTracker readiness) {
        this.context = context;
        this.membershipHost = membershipHost;
        this.readiness = readiness;
        this.probeIds =
                new AtomicLong(context.ports().random().fork("identities").nextLong());
        this.startedAt = context.now();
    }

    /**
     * Returns the reason why a process is not, or not yet, accepted as the node that it claims to be; empty if it is
     * accepted.
     */
    public Optional<HandshakeRejection> checkHandshake(Hello peer, Optional<Address> reachedAt) {
        if (peer.node().equals(context.id())) {
            return peer.incarnation() == context.incarnation()
                    ? Optional.empty()
                    : Optional.of(rejectOwnIdentity(peer));
        }
        PeerProcess process = processes.get(peer.node());
        boolean rival = process != null && process.connected && process.incarnation != peer.incarnation();
        Optional<HandshakeRejection> rejection =
                rival ? checkRival(process, peer) : checkAddress(process, peer, reachedAt);
        if (rejection.isEmpty()) {
            handshakes.merge(peer.node(), new PeerHandshake(peer, reachedAt), PeerHandshake::followedBy);
        }
        return rejection;
    }

    public void onConnected(NodeId peer, long incarnation) {
        processes.put(peer, new PeerProcess(incarnation, true, 0, Optional.empty()));
    }

    public void onDisconnected(NodeId peer, long incarnation) {
        processes.computeIfPresent(
                peer,
                (id, process) -> process.incarnation == incarnation
                        ? new PeerProcess(incarnation, false, context.now(), Optional.empty())
                        : process);
    }

    /** Records the response to a probe, which proves that the process was alive when the probe was sent. */
    void onProbeAck(NodeId from, long incarnation, long probeId) {
        processes.computeIfPresent(from, (id, process) -> {
            Optional<IdentityProbe> acknowledged = process.probe
                    .filter(probe -> process.incarnation == incarnation && probe.id == probeId)
                    .map(probe -> new IdentityProbe(probe.rival, probeId, probe.sentAt, true));
            return acknowledged.isPresent()
                    ? new PeerProcess(incarnation, process.connected, process.disconnectedAt, acknowledged)
                    : process;
        });
    }

    /** Returns the connected nodes, ordered by id. */
    List<Contact> contacts() {
        return handshakes.keySet().stream()
                .flatMap(node -> connectedHandshake(node).stream())
                .map(PeerHandshake::contact)
                .toList();
    }

    private Optional<PeerHandshake> connectedHandshake(NodeId member) {
        PeerProcess process = processes.get(member);
        return Optional.ofNullable(handshakes.get(member))
                .filter(handshake ->
                        process != null && process.connected && process.incarnation == handshake.hello.incarnation());
    }

    /**
     * Handles a handshake with another process that has this node's identity. The process that is not at the address in
     * the cluster state must stop.
     */
    private HandshakeRejection rejectOwnIdentity(Hello peer) {
        Address ownAddress = context.options().get(NodeOptions.ADVERTISE);
        Optional<Address> knownAddress = membershipHost
                .protocol()
                .storedState()
                .flatMap(state -> state.member(context.id()))
                .map(Member::address);
        if (knownAddress.equals(Optional.of(peer.address())) && !ownAddress.equals(peer.address())) {
            String reason = identityInUseMessage(context.id(), peer.address(), ownAddress);
            stopProcess(reason);
            return new HandshakeRejection(HandshakeRejectionType.NOT_YET, "that process is stopping: " + reason);
        }
        return new HandshakeRejection(
                HandshakeRejectionType.IDENTITY_IN_USE, identityInUseMessage(context.id(), ownAddress, peer.address()));
    }

    /** Stops this process, because it is not accepted as the node whose identity it has. */
    public void stopProcess(String reason) {
        context.ports().cluster().execute(() -> {
            if (readiness.isAnnounced()) {
                context.lifecycle().fail(new IllegalStateException(reason));
            } else {
                context.lifecycle().failStart(reason);
            }
        });
    }

    private Optional<HandshakeRejection> checkRival(PeerProcess first, Hello peer) {
        Address runningAddress = connectedHandshake(peer.node())
                .map(handshake -> handshake.hello.address())
                .orElse(peer.address());
        Optional<IdentityProbe> pendingProbe = first.probe.filter(probe -> probe.rival == peer.incarnation());
        if (pendingProbe.filter(IdentityProbe::acknowledged).isPresent()) {
            return Optional.of(new HandshakeRejection(
                    HandshakeRejectionType.IDENTITY_IN_USE,
                    identityInUseMessage(peer.node(), runningAddress, peer.address())));
        }
        long sentAt = pendingProbe.map(IdentityProbe::sentAt).orElseGet(context::now);
        if (context.now() - sentAt > PROBE_TIMEOUT_NANOS && runningAddress.equals(peer.address())) {
            return Optional.empty();
        }
        sendProbe(peer.node(), first, new IdentityProbe(peer.incarnation(), probeIds.incrementAndGet(), sentAt, false));
        return Optional.of(new HandshakeRejection(
                HandshakeRejectionType.NOT_YET,
                "another process of node " + peer.node() + ", at " + runningAddress
                        + ", is connected, and is being probed to check whether it is still running"));
    }

    private void sendProbe(NodeId member, PeerProcess first, IdentityProbe probe) {
        PeerProcess probed = new PeerProcess(first.incarnation, true, 0, Optional.of(probe));
        if (processes.replace(member, first, probed)) {
            context.ports()
                    .transport()
                    .ifPresent(transport -> transport.send(
                            member,
                            new Envelope(
                                    first.incarnation,
                                    context.epoch(),
                                    new LivenessMessage.Ping(probe.id, 0, List.of()))));
        }
    }

    private Optional<HandshakeRejection> checkAddress(PeerProcess last, Hello peer, Optional<Address> reachedAt) {
        ClusterState state = context.newestState();
        if (state == null
                || last != null && last.incarnation == peer.incarnation()
                || membershipHost.protocol().isRelocating()) {
            return Optional.empty();
        }
        long absentSince = last == null ? startedAt : last.disconnectedAt;
        return state.member(peer.node())
                .map(Member::address)
                .filter(knownAddress -> knownAddress.port() != 0
                        && !new PeerHandshake(peer, reachedAt).contact().isAt(knownAddress))
                .filter(knownAddress -> context.now() - absentSince < RETURN_GRACE_NANOS)
                .map(knownAddress -> new HandshakeRejection(
                        HandshakeRejectionType.NOT_YET,
                        "node " + peer.node() + " is known at " + knownAddress + ". Its new address " + peer.address()
                                + " is accepted once it has been absent from the old one for "
                                + RETURN_GRACE_NANOS / 1_000_000_000L
                                + " seconds"));
    }

    private static String identityInUseMessage(NodeId id, Address runningAddress, Address stoppingAddress) {
        return "the identity of node " + id + " is in use elsewhere: a process at " + runningAddress
                + " is running with it, so the one at " + stoppingAddress
                + " stops. One data directory is a copy of the other; keep both until you know which. If this is the original,"
                + " stop the other process. Start the copy as a separate cluster with copyOf(…), or give that process"
                + " another, empty directory";
    }

    /** Drops what is known about a node that is neither a member nor connected. */
    void forget(NodeId node) {
        handshakes.remove(node);
        processes.remove(node);
    }
}
