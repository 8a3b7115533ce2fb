package io.whorl.core.membership;

import io.whorl.core.ring.Address;
import io.whorl.core.ring.ClusterId;
import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A connected node, as described by its handshake.
 *
 * @param node the node's id
 * @param address the address that the node advertises
 * @param reachedAt the addresses at which this node has dialed it
 * @param cluster the cluster to which the node belonged at the time of the handshake, if any
 */
public record Contact(NodeId node, Address address, List<Address> reachedAt, Optional<ClusterId> cluster) {

    /** Returns true if the node advertises this address or was reached at it. */
    public boolean isAt(Address other) {
        return address.equals(other) || reachedAt.contains(other);
    }
}
