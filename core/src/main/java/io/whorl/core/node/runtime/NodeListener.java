package io.whorl.core.node.runtime;

import io.whorl.api.NodeEvent;
import io.whorl.core.message.ClientMessage;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Transport;
import java.util.List;
import java.util.Optional;

/** Receives the lifecycle events of a node. The methods are called on the node's lanes, and must not block. */
public interface NodeListener {

    /**
     * Called when the node belongs to a cluster and is connected to all members, or has tried to connect for a while.
     * Called at most once.
     */
    void onReady(ClusterState state);

    /** Called instead of {@link #onReady} if the node cannot join a cluster. The node has stopped. */
    void onStartFailed(String reason);

    /**
     * Called when the node has stopped itself because it can no longer be trusted. The host must close the ports.
     * Called at most once.
     */
    void onFatalError(String reason, Throwable cause);

    /**
     * Called when a leaving node has handed off all its data. The host must reject new callers from then on.
     *
     * @param callersDone to be run, on any thread, once all requests in flight have completed; the node then gives up
     *     its membership
     */
    default void onLeaving(Runnable callersDone) {
        callersDone.run();
    }

    /**
     * Called when the node's membership has ended. A removed node has already stopped, and the host must close its
     * ports; a node that has left must be closed normally. Called at most once, instead of {@link #onFatalError}, to
     * which the default implementation delegates.
     */
    default void onLeftCluster(String reason) {
        onFatalError(reason, new IllegalStateException(reason));
    }

    /**
     * Returns the reason why a client may not connect, or empty if it may. Like {@link #onClientCall}, this method is called
     * on the transport's threads.
     *
     * @param names the names in the client's certificate; empty without TLS
     */
    default Optional<String> clientRejection(Optional<List<String>> names) {
        return Optional.of("this node does not accept clients");
    }

    /** Handles a client's request. */
    default void onClientCall(Transport.ClientSession client, ClientMessage.Call call) {}

    /** Receives an event that may interest an operator or an application. */
    void onEvent(NodeEvent event);
}
