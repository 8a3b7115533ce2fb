package io.whorl.core.message;

import io.whorl.core.message.value.Urgency;
import io.whorl.core.version.DotSet;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The messages about a partition whose slots are changing. They establish which replica nodes have which data, before a
 * move completes or a former replica node deletes its copy.
 */
public sealed interface MoveMessage extends Message {
    /** Returns the partition. */
    int partition();

    /**
     * Returns the epoch in which the partition's slots last changed. The responding node must have stored that epoch
     * durably.
     */
    long changed();

    /** These messages are rare and are resent if lost, so admission control never rejects them. */
    @Override
    default Urgency urgency() {
        return Urgency.RESPONSE;
    }

    /**
     * Requests the receiver's seen-sets for a partition. The receiver does not respond before it knows the given epoch,
     * and the sender repeats the request until then.
     *
     * @param stop true if the receiver must durably stop serving reads before it responds, because it is the outgoing
     *     replica node of a moving slot, or a replica node of a partition that gains a slot
     */
    record SeenSetsRequest(int partition, long changed, boolean stop) implements MoveMessage {}

    /**
     * The response to {@link SeenSetsRequest}.
     *
     * @param stopped true if the responding node has durably stopped serving reads
     * @param replicas the responding node's complete and healthy replicas, as they were after it stopped
     */
    record SeenSetsResponse(int partition, long changed, boolean stopped, List<BucketSeenSet> replicas)
            implements MoveMessage {
        public SeenSetsResponse {
            replicas = List.copyOf(replicas);
        }

        @Override
        public SeenSetsResponse mapDots(UnaryOperator<DotSet> mapper) {
            return new SeenSetsResponse(
                    partition, changed, stopped, DotMapping.mapAll(replicas, held -> held.mapDots(mapper)));
        }
    }

    /** The seen-set of a complete replica of a bucket, and the durable part of that set. */
    record BucketSeenSet(long bucket, DotSet seen, DotSet durable) {
        BucketSeenSet mapDots(UnaryOperator<DotSet> mapper) {
            return new BucketSeenSet(bucket, mapper.apply(seen), mapper.apply(durable));
        }
    }
}
