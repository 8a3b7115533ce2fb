package io.whorl.core.message;

import io.whorl.core.message.value.Urgency;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.Record;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The messages of a write that is forwarded to a coordinator in another zone. They let the sender's zone take part in the
 * coordinator's quorums without a further round trip. See docs/internals/replication.md, "Forwarding to another zone".
 */
public sealed interface CrossZoneMessage extends ReplicaMessage {

    /**
     * The responses of some replica nodes to a strict read that began after the write did.
     *
     * @param epoch the epoch in which the read began and ended
     * @param readAt when the read began, in milliseconds of the cluster's time
     * @param record the joined and filled records of the nodes; without values, except for a counter
     */
    record ZoneRead(long epoch, long readAt, List<NodeId> nodes, Record record) {}

    /**
     * A forward whose sender is to receive a {@link DirectAcknowledge} from each replica node.
     *
     * @param read counts toward the read that precedes the write; null if there is none
     * @param relayed true if the sender orders the write itself, so that the receiver must not claim that role
     */
    record CrossZoneForward(Forward forward, ZoneRead read, boolean relayed)
            implements CrossZoneMessage, ForwardRequest {
        @Override
        public long request() {
            return forward.request();
        }

        @Override
        public ReplicaId replica() {
            return forward.replica();
        }

        @Override
        public long fingerprint() {
            return forward.fingerprint();
        }

        @Override
        public int quorum() {
            return forward.quorum();
        }

        @Override
        public boolean strict() {
            return forward.strict();
        }

        @Override
        public long timeoutNanos() {
            return forward.timeoutNanos();
        }

        @Override
        public long latestTimestamp() {
            return forward.latestTimestamp();
        }

        @Override
        public int zones() {
            return forward.zones();
        }

        @Override
        public long bytes() {
            return forward.bytes() + (read == null ? 0 : MessageSizes.of(read.record));
        }

        @Override
        public CrossZoneForward mapDots(UnaryOperator<DotSet> mapper) {
            return new CrossZoneForward(
                    forward.mapDots(mapper),
                    read == null
                            ? null
                            : new ZoneRead(
                                    read.epoch, read.readAt, read.nodes, DotMapping.mapContext(read.record, mapper)),
                    relayed);
        }

        @Override
        public NamedDots namedDots() {
            return read == null
                    ? NamedDots.NONE
                    : NamedDots.toRead(NamedDots.of(read.record, DotSet.empty(), DotSet.empty()));
        }
    }

    /**
     * The replication of a {@link CrossZoneForward}. The replica node acknowledges it to the coordinator as usual. Unless
     * it has a record to report, it also acknowledges it to the sender of the forward.
     *
     * @param origin the sender of the forward
     * @param originIncarnation that node's incarnation
     * @param result the response that the forward gets if the write needs no second step
     */
    record CrossZoneReplicate(Replicate replicate, NodeId origin, long originIncarnation, ForwardDone result)
            implements CrossZoneMessage, PeerRequest {
        @Override
        public long request() {
            return replicate.request();
        }

        @Override
        public ReplicaId replica() {
            return replicate.replica();
        }

        @Override
        public long fingerprint() {
            return replicate.fingerprint();
        }

        @Override
        public long timeoutNanos() {
            return replicate.timeoutNanos();
        }

        @Override
        public long bytes() {
            return replicate.bytes();
        }

        @Override
        public Urgency urgency() {
            return replicate.urgency();
        }

        @Override
        public CrossZoneReplicate mapDots(UnaryOperator<DotSet> mapper) {
            return new CrossZoneReplicate(replicate.mapDots(mapper), origin, originIncarnation, result.mapDots(mapper));
        }

        @Override
        public NamedDots namedDots() {
            return replicate.namedDots();
        }
    }

    /**
     * Tells the sender of a {@link CrossZoneForward} that one replica node has the write, as durably as it requires.
     *
     * @param slotsEpoch the epoch in which the partition's slots last changed, as that node knows them
     */
    record DirectAcknowledge(ForwardDone result, long slotsEpoch) implements CrossZoneMessage, PeerResponse {
        @Override
        public long request() {
            return result.request();
        }

        @Override
        public ReplicaId replica() {
            return result.replica();
        }

        @Override
        public DirectAcknowledge mapDots(UnaryOperator<DotSet> mapper) {
            return new DirectAcknowledge(result.mapDots(mapper), slotsEpoch);
        }
    }
}
