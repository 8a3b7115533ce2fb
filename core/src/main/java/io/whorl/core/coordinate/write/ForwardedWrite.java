package io.whorl.core.coordinate.write;

import io.whorl.core.coordinate.RequestParameters;
import io.whorl.core.message.KeyedMutation;
import io.whorl.core.message.Mutation;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.ring.NodeId;
import java.util.List;

/** What a {@link WriteForwarder} hands to a replica node: a write that has no dot and no record yet. */
sealed interface ForwardedWrite permits ForwardedWrite.ForwardedPut, ForwardedWrite.ForwardedBatch, CrossZonePut {

    /** Returns the message that asks a replica node to coordinate the write. */
    ReplicaMessage message(
            NodeId coordinator, long number, RequestParameters params, long timeoutNanos, long timestampFloor);

    /** Returns the write without what only a coordinator in another zone needs. */
    default ForwardedWrite plain() {
        return this;
    }

    /** Returns true if all writes of this kind to the key are to be coordinated by the same replica node. */
    boolean needsFirstReplica();

    /** Returns true for an {@linkplain Mutation#isOrderedAdd ordered add}. */
    boolean isOrderedAdd();

    /** Returns true if only a replica node can coordinate the write. */
    boolean needsReplicas();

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

        @Override
        public boolean needsFirstReplica() {
            return write.needsFirstReplica();
        }

        @Override
        public boolean isOrderedAdd() {
            return write.isOrderedAdd();
        }

        /**
         * A touch, an ordered add and a delete without a context refer to what the replica nodes have, which fallback
         * nodes do not know.
         */
        @Override
        public boolean needsReplicas() {
            return write.needsReplicaQuorum() || write.isOrderedAdd();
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

        @Override
        public boolean needsFirstReplica() {
            return false;
        }

        @Override
        public boolean isOrderedAdd() {
            return false;
        }

        @Override
        public boolean needsReplicas() {
            return true;
        }
    }
}
