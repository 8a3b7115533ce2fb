package io.whorl.core.coordinate;

import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterState;
import java.util.function.Predicate;

/**
 * A request that waits for responses from other nodes, or for an event on its own lane. It overrides the methods of the events
 * that concern it. All methods are called on the request's lane.
 */
public interface InFlightRequest {

    /** Called when a response with this request's number arrives. */
    default void onResponse(NodeId from, ReplicaMessage response) {}

    /**
     * Called when the connection to a node is lost. The node may or may not have executed the messages that it has not
     * responded to.
     */
    default void onDisconnected(NodeId node) {}

    /** Returns true if the caller is waiting for a response from the node. */
    default boolean awaits(NodeId node) {
        return false;
    }

    /**
     * Returns true for a write that matches the filter, began no later than the given time, and still expects a response
     * from a replica node. Its caller may have been notified already.
     */
    default boolean isUnsettledWrite(Predicate<RequestParameters> filter, long beganByNanos) {
        return false;
    }

    /**
     * Called when the shard has adopted a newer cluster state. If the slots of its partition have changed, the request
     * restarts under a new number, and earlier responses do not count.
     */
    default void onStateChanged(ClusterState state) {}

    /**
     * Called when the node stops. The request fails with the given kind, and with the outcome that is known at this
     * point.
     */
    void abort(FailureType kind, String detail);
}
