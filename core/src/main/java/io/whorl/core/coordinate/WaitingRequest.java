package io.whorl.core.coordinate;

import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.NodeId;
import io.whorl.core.state.ClusterState;

/** A request that waits for an event on its own lane. It is in the {@link RequestTable} so that it fails if the node stops. */
public interface WaitingRequest extends InFlightRequest {
    @Override
    default void onResponse(NodeId from, ReplicaMessage response) {}

    @Override
    default void onDisconnected(NodeId node) {}

    @Override
    default boolean awaits(NodeId node) {
        return false;
    }

    @Override
    default void onStateChanged(ClusterState state) {}
}
