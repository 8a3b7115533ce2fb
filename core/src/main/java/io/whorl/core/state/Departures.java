package io.whorl.core.state;

import io.whorl.core.ring.NodeId;
import java.util.List;

/**
 * The members that a node knows will never return, because they have begun to close and store their data in memory. This
 * knowledge is not part of the cluster state: each proposer applies its own.
 *
 * @param closing the members that are still connected, which may include the node itself
 * @param closed the members that have disconnected
 */
public record Departures(List<NodeId> closing, List<NodeId> closed) {
    /** Every member may return. */
    public static final Departures NONE = new Departures(List.of(), List.of());

    /** Returns true if the member is closing or closed. */
    public boolean contains(NodeId member) {
        return closing.contains(member) || closed.contains(member);
    }
}
