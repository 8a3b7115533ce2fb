package io.whorl.core.membership;

import io.whorl.core.message.handshake.HandshakeRejection;
import io.whorl.core.message.handshake.HandshakeRejection.HandshakeRejectionType;
import io.whorl.core.message.handshake.Hello;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.state.ClusterState;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Decides the handshakes between a member and a node without a cluster, so that a node joins only a cluster to which its
 * own contact points lead. Addresses are reused, so a member that dials a node may be looking for an earlier one.
 *
 * <p>The handshake is rejected, because a connection would outlast the node's entry into another cluster. The rejection
 * is temporary, because the node may be about to find the member's cluster by itself. Callable on any thread.
 */
public final class StrangerGuard {
    private final MembershipContext context;
    private final KnownClusterState currentState;
    private final ContactPoints contactPoints;

    /** The clusters to which the contact points have led, and the one to which the data directory has belonged. */
    private final Set<ClusterId> joinable = new ConcurrentSkipListSet<>();

    StrangerGuard(
            MembershipContext context,
            KnownClusterState currentState,
            ContactPoints contactPoints,
            Optional<ClusterId> formerCluster) {
        this.context = context;
        this.currentState = currentState;
        this.contactPoints = contactPoints;
        formerCluster.ifPresent(joinable::add);
    }

    /**
     * Returns the rejection of a peer, or empty if this guard accepts it.
     *
     * @param reachedAt the address at which this node dialed the peer; empty if the peer opened the connection
     */
    public Optional<HandshakeRejection> checkHandshake(Hello own, Hello peer, Optional<Address> reachedAt) {
        if (own.cluster().isEmpty() && peer.cluster().isPresent()) {
            ClusterId cluster = peer.cluster().get();
            if (reachedAt.filter(contactPoints::leadTo).isPresent()) {
                joinable.add(cluster);
            }
            return joinable.contains(cluster) || contactPoints.isSeed() ? Optional.empty() : reject(own, peer);
        }
        // A seed accepts every member, so a member must not recruit it through an outdated lookup.
        boolean wouldRecruit = own.cluster().isPresent()
                && peer.cluster().isEmpty()
                && reachedAt.filter(contactPoints::shareNameWith).isPresent()
                && !isKnown(peer);
        return wouldRecruit ? reject(peer, own) : Optional.empty();
    }

    private boolean isKnown(Hello peer) {
        Optional<ClusterState> state = currentState.stored();
        return context.isConnected(peer.node())
                || state.flatMap(stored -> stored.member(peer.node())).isPresent();
    }

    private static Optional<HandshakeRejection> reject(Hello newcomer, Hello member) {
        return Optional.of(new HandshakeRejection(
                HandshakeRejectionType.NOT_YET,
                "node " + newcomer.node() + " at " + newcomer.address()
                        + " has no cluster yet, and its contact points have not led to the cluster of node "
                        + member.node() + " at " + member.address()
                        + ". If it should join that cluster, add a member to its contact points"));
    }
}
