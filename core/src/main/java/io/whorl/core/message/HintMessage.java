package io.whorl.core.message;

import io.whorl.core.message.value.Urgency;
import io.whorl.core.ring.NodeId;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSet.DotSetBuilder;
import io.whorl.core.version.Record;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The messages of hinted handoff. A fallback node stores a hint for a replica node that cannot be reached, and hands
 * the hint over when that node is reachable again.
 */
public sealed interface HintMessage extends ReplicaMessage {

    /**
     * Asks a fallback node to store a record as a hint for a replica node that the coordinator cannot reach. The
     * response is {@link ReplicaMessage.Acknowledge}, sent once the hint is as durable as the bucket requires, or
     * {@link ReplicaMessage.RequestRejected}.
     *
     * @param target the replica node that the hint is for
     * @param record the record as the coordinator stores it
     * @param bases the dots that fill the record's context
     * @param announced the dots of the writes whose effect the record carries
     * @param timeoutNanos the requester's remaining time, or 0 if no caller is waiting
     * @param synced true if the hint must be synced to disk before the response, whatever the bucket's durability
     */
    record StoreHint(
            long request,
            ReplicaId replica,
            long fingerprint,
            NodeId target,
            byte[] key,
            Record record,
            DotSet bases,
            DotSet announced,
            long timeoutNanos,
            boolean synced)
            implements HintMessage, PeerRequest {

        @Override
        public long bytes() {
            return MessageSizes.MESSAGE + key.length + MessageSizes.of(record);
        }

        @Override
        public Urgency urgency() {
            return Urgency.ofRecord(timeoutNanos);
        }

        @Override
        public StoreHint mapDots(UnaryOperator<DotSet> mapper) {
            return new StoreHint(
                    request,
                    replica,
                    fingerprint,
                    target,
                    key,
                    DotMapping.mapContext(record, mapper),
                    mapper.apply(bases),
                    mapper.apply(announced),
                    timeoutNanos,
                    synced);
        }

        @Override
        public long newestRetirement() {
            return Math.max(
                    Math.max(record.context().retiredThrough(), bases.retiredThrough()), announced.retiredThrough());
        }

        @Override
        public NamedDots namedDots() {
            return NamedDots.toStore(NamedDots.of(record, bases, announced));
        }
    }

    /** Hands hints over to their target, in key order. */
    record HandoffRequest(long request, ReplicaId replica, long fingerprint, List<Hint> hints)
            implements HintMessage, PeerRequest {
        @Override
        public long bytes() {
            long bytes = MessageSizes.MESSAGE;
            for (Hint hint : hints) {
                bytes += MessageSizes.ENTRY + hint.key.length + MessageSizes.of(hint.record);
            }
            return bytes;
        }

        @Override
        public Urgency urgency() {
            return Urgency.HINT;
        }

        @Override
        public HandoffRequest mapDots(UnaryOperator<DotSet> mapper) {
            return new HandoffRequest(
                    request, replica, fingerprint, DotMapping.mapAll(hints, hint -> hint.mapDots(mapper)));
        }

        @Override
        public NamedDots namedDots() {
            DotSetBuilder named = DotSet.builder();
            for (Hint hint : hints) {
                named.join(NamedDots.of(hint.record, DotSet.empty(), hint.announced));
            }
            return NamedDots.toStore(named.build());
        }
    }

    /**
     * The response to {@link HandoffRequest}. The listed versions are durable on the target, regardless of the bucket's
     * durability setting.
     *
     * @param versions the versions of the accepted hints, in the order of the request
     * @param grantBytes the approximate maximum size of the next batch
     * @param pauseNanos how long the fallback node must wait before it sends the next batch
     */
    record HandoffResponse(long request, ReplicaId replica, List<Long> versions, int grantBytes, long pauseNanos)
            implements HintMessage, PeerResponse {}

    /**
     * The hint for one key.
     *
     * @param record the record with its complete context, which needs no filling
     * @param announced the dots whose effect the record carries
     * @param version the version that the response echoes; it is meaningful only within the sender's current
     *     incarnation
     */
    record Hint(byte[] key, Record record, DotSet announced, long version) {
        Hint mapDots(UnaryOperator<DotSet> mapper) {
            return new Hint(key, DotMapping.mapContext(record, mapper), mapper.apply(announced), version);
        }
    }
}
