package io.whorl.core.message.consensus;

import io.whorl.core.ring.state.ClusterState;

/**
 * A voter's acceptance of a proposed state for an epoch.
 *
 * @param ballot the highest ballot in which the voter accepted a state
 * @param state the state proposed in that ballot
 */
public record Acceptance(Ballot ballot, ClusterState state) {}
