package io.whorl.core.ring.state;

import io.whorl.core.ring.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What a node knows about the members that may never return. This knowledge is not part of the cluster state: each proposer
 * applies its own.
 *
 * @param closing the members that store their data in memory and have begun to close, which may include the node itself
 * @param unresponsive the facts about the members that are disconnected or suspected
 */
public record Departures(List<NodeId> closing, List<MemberFacts> unresponsive) {
    /** Every member may return. */
    public static final Departures NONE = new Departures(List.of(), List.of());

    /** Returns true if the member stores its data in memory, and is closing or closed. */
    public boolean contains(NodeId member) {
        return closing.contains(member)
                || of(member).filter(MemberFacts::hasLostData).isPresent();
    }

    /** Returns true if the member is ephemeral and does not respond. */
    public boolean isAbsent(NodeId member) {
        return of(member).filter(MemberFacts::isEphemeral).isPresent();
    }

    /** Returns the facts about a member, unless it responds. */
    public Optional<MemberFacts> of(NodeId member) {
        return unresponsive.stream()
                .filter(facts -> facts.member().equals(member))
                .findFirst();
    }

    /** Returns the members that the {@link RemovalRule} gives up on an occasion. Each is judged as if the others stayed. */
    public List<NodeId> removable(ClusterState state, MemberFacts.Occasion occasion) {
        return unresponsive.stream()
                .filter(facts -> RemovalRule.decide(state, facts.on(occasion)).isPermitted())
                .map(MemberFacts::member)
                .toList();
    }
}
