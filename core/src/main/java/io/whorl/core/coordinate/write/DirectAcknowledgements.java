package io.whorl.core.coordinate.write;

import io.whorl.core.coordinate.ShardContext;
import io.whorl.core.message.CrossZoneMessage.DirectAcknowledge;
import io.whorl.core.message.ReplicaMessage.ForwardDone;
import io.whorl.core.ring.NodeId;

/** Sends the acknowledgements that a {@link CrossZonePut} counts. */
public final class DirectAcknowledgements {
    private DirectAcknowledgements() {}

    /** Tells the node that has forwarded a write, which may be this one, that this node's replica has the write. */
    public static void send(ShardContext shard, NodeId origin, long incarnation, ForwardDone result) {
        long slotsEpoch =
                shard.state().layout().slotChangeEpoch(result.replica().partition());
        DirectAcknowledge acknowledgement = new DirectAcknowledge(result, slotsEpoch);
        if (!origin.equals(shard.self())) {
            shard.respond(origin, incarnation, acknowledgement);
        } else if (incarnation == shard.peers().ownIncarnation()) {
            shard.requests().onResponse(origin, acknowledgement);
        }
    }
}
