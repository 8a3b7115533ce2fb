package io.whorl.core.membership;

import io.whorl.core.ring.Address;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/** A node's contact points, and where they currently lead. Modified on the cluster lane, and readable on any thread. */
public final class ContactPoints {
    private final Address advertised;
    private final List<Address> configured;
    private final Optional<Integer> configuredVotes;

    /** The addresses at which this node reaches itself. */
    private final Set<Address> ownAddresses = new ConcurrentSkipListSet<>();

    /** The addresses to which the host names among the contact points resolve. */
    private final Map<Address, List<Address>> resolvedAddresses = new ConcurrentSkipListMap<>();

    ContactPoints(Address advertised, List<Address> configured, Optional<Integer> configuredVotes) {
        this.advertised = advertised;
        this.configured = configured;
        this.configuredVotes = configuredVotes;
        ownAddresses.add(advertised);
    }

    /** Records that an address leads to this node itself. */
    void addOwnAddress(Address address) {
        ownAddresses.add(address);
    }

    /** Records the addresses to which a host name resolves. After a failed lookup, the previous ones stay. */
    void onResolved(Address name, List<Address> addresses) {
        if (configured.contains(name) && !addresses.isEmpty()) {
            resolvedAddresses.put(name, List.copyOf(addresses));
        }
    }

    /** Returns the first contact point, or this node's address if there is none. */
    Address first() {
        return configured.isEmpty() ? advertised : configured.get(0);
    }

    /** Returns true if the first contact point resolves to several nodes, so that none of them is the first. */
    boolean isFirstShared() {
        return !advertised.equals(first()) && nodesAt(first()).size() > 1;
    }

    /**
     * Returns one address for each node behind a host name. A node may have both an IPv4 and an IPv6 address, so only
     * the family with more addresses is used.
     */
    List<Address> nodesAt(Address contactPoint) {
        Map<Boolean, List<Address>> families = addressesOf(contactPoint).stream()
                .collect(Collectors.partitioningBy(address -> address.host().indexOf(':') < 0));
        return families.get(families.get(true).size() >= families.get(false).size());
    }

    private List<Address> addressesOf(Address contactPoint) {
        return resolvedAddresses.getOrDefault(contactPoint, List.of(contactPoint));
    }

    /** Returns true if the address leads to this node, and to no other. */
    boolean isOwnAddress(Address address) {
        return ownAddresses.contains(address) || (nodesAt(address).size() == 1 && resolvesToThisNode(address));
    }

    private boolean resolvesToThisNode(Address name) {
        return addressesOf(name).stream().anyMatch(ownAddresses::contains);
    }

    /** Returns the contact points other than this node. */
    List<Address> others() {
        Set<Address> others = new LinkedHashSet<>();
        for (Address contactPoint : configured) {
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
                .filter(name -> !name.equals(advertised))
                .toList();
    }

    /** Returns the host names that resolve to several nodes. */
    List<Address> sharedHostNames() {
        return hostNames().stream().filter(name -> nodesAt(name).size() > 1).toList();
    }

    /** Returns true if the address is a contact point, or if a contact point resolves to it. */
    public boolean leadTo(Address address) {
        return configured.stream().anyMatch(contactPoint -> leadsTo(contactPoint, address));
    }

    /** Returns true if the node is at one of the contact points. */
    boolean leadTo(Contact contact) {
        return leadTo(contact.address()) || contact.reachedAt().stream().anyMatch(this::leadTo);
    }

    private boolean leadsTo(Address contactPoint, Address address) {
        return contactPoint.equals(address) || addressesOf(contactPoint).contains(address);
    }

    /**
     * Returns true if the address is behind a host name that this node shares with others, such as that of a Kubernetes
     * service. Lookups are cached, so the address may have passed to a stranger. A node that really shares the name
     * dials this node too.
     */
    public boolean shareNameWith(Address address) {
        return sharedHostNames().stream().anyMatch(name -> leadsTo(name, address) && resolvesToThisNode(name));
    }

    /**
     * Returns the number of votes that a bootstrap needs. Unless the application has configured a number, that is the
     * number of nodes behind the contact points.
     */
    int requiredVotes() {
        // This node counts itself, even if the host name does not resolve to its address yet.
        return configuredVotes.orElseGet(() -> isFirstShared() ? others().size() + 1 : Math.max(1, configured.size()));
    }

    /** Returns true if every node behind the first contact point must vote, however many they are. */
    boolean requireAllVotes() {
        return isFirstShared() && configuredVotes.isEmpty();
    }

    /**
     * Returns true if this node is a <em>seed</em>: it expects other nodes, but names only itself, so it can find its
     * cluster only by being dialed. A node that waits for further votes behind a host name is no seed, because that name
     * may soon resolve to the voters.
     */
    public boolean isSeed() {
        return others().isEmpty()
                && (requiredVotes() == 1 ? !configured.isEmpty() : hostNames().isEmpty());
    }
}
