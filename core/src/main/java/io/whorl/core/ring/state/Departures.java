package io.whorl.core.ring.state;

import io.whorl.core.ring.NodeId;
import java.util.List;

/**
 * What a node knows about the members that may never return. This knowledge is not part of the cluster state: each proposer
 * applies its own.
 *
 * @param closing the members that store their data in memory and have begun to close, which may include the node itself
 * @param closed such members that have disconnected
 * @param absent the ephemeral members that are disconnected or suspected
 * @param replaceable the absent members that may give way to new members
 */
public record Departures(List<NodeId> closing, List<NodeId> closed, List<NodeId> absent, List<NodeId> replaceable) {
    /** Every member may return. */
    public static final Departures NONE = new Departures(List.of(), List.of(), List.of(), List.of());

    /** Returns true if the member is closing or closed. */
    public boolean contains(NodeId member) {
        return closing.contains(member) || closed.contains(member);
    }
}
