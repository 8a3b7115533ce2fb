package io.whorl.core.repair.retirement;

import io.whorl.core.message.RetirementMessage;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.state.ClusterChange;
import io.whorl.core.ring.state.ClusterState;
import io.whorl.core.spi.Lane;
import java.util.Optional;

/** The services that a node offers to actor retirement, which runs on the cluster lane. */
public interface RetirementContext {

    /** Returns the cluster lane, for timers and the time. */
    Lane lane();

    /** Returns this node's id. */
    NodeId self();

    /** Returns the newest cluster state that this node knows; empty until it belongs to a cluster. */
    Optional<ClusterState> state();

    /** Returns true if requests can be sent to the member. Always true for this node. */
    boolean isReachable(NodeId node);

    /** Sends a request to a member, which may be this node. Delivery is not guaranteed. */
    void send(NodeId member, RetirementMessage request);

    /** Proposes a cluster change. The result shows only in a later cluster state. */
    void propose(ClusterChange change);

    /** Returns a request id that is higher than all earlier ones. */
    long nextRequestId();
}
