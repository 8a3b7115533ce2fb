package io.whorl.core.coordinate.write;

import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.message.CrossZoneMessage.DirectAcknowledge;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.KeyedMutation;
import io.whorl.core.message.value.Mutation;
import io.whorl.core.ring.NodeId;
import java.util.List;

/** What a {@link WriteForwarder} hands to a replica node: a write that has no dot and no record yet. */
public interface ForwardedWrite {

    /** Returns the message that asks a replica node to coordinate the write. */
    ReplicaMessage message(
            NodeId coordinator, long number, RequestParameters params, long timeoutNanos, long timestampFloor);

    /** Returns the write to one key, or null for a batch. */
    default Mutation write() {
        return null;
    }

    /** Counts an acknowledgement that a replica node has sent to this node. Returns true if that completes the write. */
    default boolean count(NodeId from, DirectAcknowledge acknowledgement, RequestParameters params) {
        return false;
    }

    /** A write to one key. */
    record ForwardedPut(Mutation write) implements ForwardedWrite {

        @Override
        public ReplicaMessage.Forward message(
                NodeId coordinator, long number, RequestParameters params, long timeoutNanos, long timestampFloor) {
            return new ReplicaMessage.Forward(
                    number,
                    params.replicaId(),
                    params.bucket().fingerprint(),
                    params.key(),
                    write,
                    params.quorum(),
                    params.strict(),
                    timeoutNanos,
                    timestampFloor,
                    params.zones(),
                    params.synced());
        }
    }

    /** The writes of a batch. */
    record ForwardedBatch(List<KeyedMutation> writes) implements ForwardedWrite {

        @Override
        public ReplicaMessage message(
                NodeId coordinator, long number, RequestParameters params, long timeoutNanos, long timestampFloor) {
            return new ReplicaMessage.ForwardAll(
                    number,
                    params.replicaId(),
                    params.bucket().fingerprint(),
                    writes,
                    params.quorum(),
                    timeoutNanos,
                    timestampFloor,
                    params.zones());
        }
    }
}
