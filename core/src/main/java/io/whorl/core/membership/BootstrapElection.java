package io.whorl.core.membership;

import io.whorl.core.message.ClusterMessage;
import io.whorl.core.ring.Address;
import io.whorl.core.ring.Member;
import io.whorl.core.ring.NodeId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides when nodes without a cluster may bootstrap one. This state machine only records what was received; it sends
 * nothing and has no timers.
 *
 * <p>The node at the first contact point collects votes. Every other node votes for it after finding no existing
 * cluster. Bootstrap needs {@code foundingNodes} votes, so a node that has lost its disk cannot create a second cluster
 * alone. It also waits until every other contact point has reported that it knows no cluster, or until a timeout.
 *
 * <p>One address may have several host names, and the nodes' lists of contact points may use different ones. Contact
 * points are therefore compared by the node that they lead to, where that is known, and not as text.
 *
 * <p>One host name may also resolve to several nodes, as the name of a Kubernetes service does, and their addresses may
 * appear one by one. No node is the first contact point then. Once enough nodes for the bootstrap have found each
 * other, the one with the lowest id collects the votes. Nodes may briefly see different peers, so two of them can be
 * collecting at once. A node that has only its own vote yields, which leaves one.
 */
final class BootstrapElection {
    private final Member self;
    private final List<Address> contactPoints;
    private final Address first;
    private final Optional<Integer> configuredVotes;
    /** The addresses at which this node reaches itself. */
    private final TreeSet<Address> ownAddresses = new TreeSet<>();

    /** The addresses to which the host names among the contact points resolve. */
    private final Map<Address, List<Address>> resolvedAddresses = new TreeMap<>();

    private final Map<NodeId, Member> votes = new TreeMap<>();
    private final TreeSet<NodeId> withoutCluster = new TreeSet<>();
    private Optional<String> possibleDisagreement = Optional.empty();
    /** The other connected nodes without a cluster. Used if the first contact point resolves to several nodes. */
    private TreeSet<NodeId> connectedPeers = new TreeSet<>();

    private boolean peersStable;
    private boolean yielded;

    BootstrapElection(Member self, List<Address> contactPoints, Optional<Integer> configuredVotes) {
        this.self = self;
        this.contactPoints = contactPoints;
        this.first = contactPoints.isEmpty() ? self.address() : contactPoints.get(0);
        this.configuredVotes = configuredVotes;
        addOwnAddress(self.address());
    }

    /** Records that an address belongs to this node. */
    void addOwnAddress(Address address) {
        ownAddresses.add(address);
        if (isCollector()) {
            votes.put(self.id(), self);
        }
    }

    /** Records the addresses to which a host name currently resolves. */
    void onResolved(Address name, List<Address> addresses) {
        if (contactPoints.contains(name)) {
            resolvedAddresses.put(name, List.copyOf(addresses));
        }
    }

    /**
     * Returns one address for each node behind a host name. A node may have both an IPv4 and an IPv6 address, so only
     * the family with more addresses is used.
     */
    private List<Address> nodesAt(Address contactPoint) {
        Map<Boolean, List<Address>> families =
                resolvedAddresses.getOrDefault(contactPoint, List.of(contactPoint)).stream()
                        .collect(Collectors.partitioningBy(
                                address -> address.host().indexOf(':') < 0));
        return families.get(families.get(true).size() >= families.get(false).size());
    }

    /** Returns true if the first contact point resolves to several nodes, so that none of them is the first. */
    boolean isShared() {
        return !self.address().equals(first) && nodesAt(first).size() > 1;
    }

    /**
     * Records the other connected nodes without a cluster. The set takes effect once it is the same in two consecutive
     * calls.
     */
    void setConnectedPeers(Collection<NodeId> others) {
        peersStable = connectedPeers.equals(new TreeSet<>(others));
        connectedPeers = new TreeSet<>(others);
        if (isCollector()) {
            votes.put(self.id(), self);
        }
    }

    /** Returns true if this node collects the votes. */
    boolean isCollector() {
        if (yielded) {
            return false;
        }
        if (!isShared()) {
            return isOwnAddress(first);
        }
        boolean complete = peersStable && connectedPeers.size() + 1 >= requiredVotes();
        return hasVotes()
                || (complete && (connectedPeers.isEmpty() || self.id().compareTo(connectedPeers.first()) < 0));
    }

    private boolean hasVotes() {
        return votes.keySet().stream().anyMatch(voter -> !voter.equals(self.id()));
    }

    private boolean isOwnAddress(Address address) {
        return ownAddresses.contains(address)
                || (nodesAt(address).size() == 1
                        && resolvedAddresses.getOrDefault(address, List.of()).stream()
                                .anyMatch(ownAddresses::contains));
    }

    /**
     * Returns true if this node votes for another node that collects votes, possibly although it collects votes itself.
     *
     * @param hasPersisted true if the other node has been collecting for long enough that it must have votes, because
     *     it would have yielded otherwise
     */
    boolean votesFor(NodeId other, boolean hasPersisted) {
        boolean yields =
                !self.address().equals(first) && !hasVotes() && (hasPersisted || other.compareTo(self.id()) < 0);
        return yields || !isCollector();
    }

    /**
     * Sets whether this node has voted for another node. It collects no votes itself until that node has yielded too.
     */
    void setYielded(boolean yields) {
        yielded = yields;
        if (yields) {
            votes.clear();
        }
    }

    /**
     * Returns the number of votes needed. Unless the application has configured a number, that is the number of
     * nodes behind the contact points.
     */
    private int requiredVotes() {
        // This node counts itself, even if the host name does not resolve to its address yet.
        return configuredVotes.orElseGet(() -> isShared() ? others().size() + 1 : Math.max(1, contactPoints.size()));
    }

    String firstContactPoint() {
        return first.toString();
    }

    /** Returns the contact points other than this node. */
    List<Address> others() {
        Set<Address> others = new LinkedHashSet<>();
        for (Address contactPoint : contactPoints) {
            if (nodesAt(contactPoint).size() > 1) {
                others.addAll(nodesAt(contactPoint));
            } else if (!isOwnAddress(contactPoint)) {
                others.add(contactPoint);
            }
        }
        others.removeAll(ownAddresses);
        return List.copyOf(others);
    }

    /** Returns the host names that may later resolve to further nodes. */
    List<Address> hostNames() {
        return resolvedAddresses.keySet().stream()
                .filter(name -> !name.equals(self.address()))
                .toList();
    }

    /** Returns the host names that resolve to several nodes. */
    List<Address> sharedHostNames() {
        return hostNames().stream().filter(name -> nodesAt(name).size() > 1).toList();
    }

    /** Returns true if this node is its only contact point and needs no other vote, so that it has no node to ask. */
    boolean isOnlyContactPoint() {
        return !contactPoints.isEmpty() && others().isEmpty() && requiredVotes() == 1;
    }

    ClusterMessage.StillDiscovering discoveryResponse() {
        return new ClusterMessage.StillDiscovering(isCollector(), firstContactPoint());
    }

    /** Records that a node knows no cluster. */
    void recordNoCluster(NodeId node) {
        withoutCluster.add(node);
    }

    /**
     * Records a node's vote. An earlier vote from the same address is discarded, because that node has been restarted
     * without its disk.
     */
    void recordVote(Member voter) {
        votes.values().removeIf(before -> before.address().equals(voter.address()));
        votes.put(voter.id(), voter);
        votes.put(self.id(), self);
        withoutCluster.add(voter.id());
    }

    /**
     * Returns true if there are enough votes, and all contact points have reported that they know no cluster or the
     * wait for them has timed out.
     *
     * @param isConnected tests whether a node is connected. A disconnected node may return with another identity, so
     *     its vote does not count.
     */
    boolean canBootstrap(boolean timedOut, Predicate<NodeId> isConnected, List<Contact> contacts) {
        if (isShared() && configuredVotes.isEmpty() && !haveAllVoted(contacts)) {
            return false;
        }
        return isCollector()
                && initialMembers(isConnected).size() >= requiredVotes()
                && (timedOut || withoutCluster.size() >= others().size());
    }

    /**
     * Returns true if every node behind the host name has voted for this node. If the number of bootstrap nodes is not
     * configured, nodes may see different numbers of peers, but a later lookup never returns fewer. Of two nodes that
     * would bootstrap a cluster, the later one therefore needs the vote of the earlier one.
     */
    private boolean haveAllVoted(List<Contact> contacts) {
        return others().stream()
                .allMatch(address -> contacts.stream()
                        .anyMatch(contact -> contact.isAt(address) && votes.containsKey(contact.node())));
    }

    List<Member> initialMembers(Predicate<NodeId> isConnected) {
        return votes.values().stream()
                .filter(voter -> voter.equals(self) || isConnected.test(voter.id()))
                .toList();
    }

    /** Describes what the bootstrap is waiting for, for the log. */
    String waitingFor(Predicate<NodeId> isConnected) {
        String description;
        int voteCount = initialMembers(isConnected).size();
        if (isCollector() && voteCount >= requiredVotes()) {
            description = "this node has the " + requiredVotes() + " bootstrap votes that it needs, and waits for the"
                    + " other contact points " + others() + " to respond, because one of them may already belong to a"
                    + " cluster";
        } else if (isCollector()) {
            description = "this node is bootstrapping the cluster and has "
                    + voteCount + " of the " + requiredVotes()
                    + " bootstrap votes that it needs; start the other contact points " + others()
                    + ", all at once, or set foundingNodes(1) for the first start of this node alone";
        } else if (isShared()) {
            description = firstContactPoint() + " resolves to " + nodesAt(first).size() + " nodes, of which "
                    + (this.connectedPeers.size() + 1) + " have found each other; " + requiredVotes()
                    + " are needed to bootstrap the cluster (foundingNodes)";
        } else {
            description = "none of the contact points " + others() + " has reported a cluster, and the first of them, "
                    + first
                    + ", is not bootstrapping one; start it, or correct the contact points: the first must be one"
                    + " node's own address";
        }
        return description
                + possibleDisagreement.map(more -> ". In addition, " + more).orElse("");
    }

    /**
     * Returns the other node's first contact point if no node has been reached at that address yet, so that it is
     * unknown whether both lists begin with the same node.
     */
    Optional<Address> unidentifiedFirstContactPoint(String peerFirstContactPoint, List<Contact> contacts) {
        Address peerFirst = Address.parse(peerFirstContactPoint);
        return peerFirst.equals(first) || nodeAt(peerFirst, contacts).isPresent()
                ? Optional.empty()
                : Optional.of(peerFirst);
    }

    /** Returns why two lists of contact points conflict; null if they agree, or if that is not known yet. */
    String disagreement(NodeId node, String peerFirstContactPoint, List<Contact> contacts) {
        Address peerFirst = Address.parse(peerFirstContactPoint);
        Optional<NodeId> peerFirstNode = nodeAt(peerFirst, contacts);
        Optional<NodeId> ownFirstNode = nodeAt(first, contacts);
        if (peerFirst.equals(first) || peerFirstNode.isPresent() && peerFirstNode.equals(ownFirstNode)) {
            return null;
        }
        String message = "node " + node + " lists " + peerFirstContactPoint
                + " as its first contact point, but this node " + self.id()
                + " at " + self.address() + " lists " + firstContactPoint()
                + ": the first contact point bootstraps a new cluster, so give every bootstrap node the same list in"
                + " the same"
                + " order";
        if (peerFirstNode.isEmpty() || ownFirstNode.isEmpty()) {
            possibleDisagreement = Optional.of(message);
            return null;
        }
        return message;
    }

    private Optional<NodeId> nodeAt(Address address, List<Contact> contacts) {
        if (isOwnAddress(address)) {
            return Optional.of(self.id());
        }
        return contacts.stream()
                .filter(contact -> contact.isAt(address))
                .map(Contact::node)
                .findFirst();
    }
}
