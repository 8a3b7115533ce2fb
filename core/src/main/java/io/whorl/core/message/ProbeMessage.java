package io.whorl.core.message;

import io.whorl.core.message.value.Urgency;
import io.whorl.core.ring.ReplicaId;
import java.util.BitSet;

/** The messages with which a node samples one lane of a peer. See docs/internals/sick-nodes.md. */
public sealed interface ProbeMessage extends ReplicaMessage {
    /** A probe concerns no bucket, so it is routed by a number that no bucket can have. */
    long NO_BUCKET = Long.MAX_VALUE;

    /** Returns the partition whose lane is sampled. */
    int partition();

    @Override
    default ReplicaId replica() {
        return new ReplicaId(NO_BUCKET, partition());
    }

    /**
     * Asks the lane to respond once it has stored the writes that are queued before the probe. It carries at most one notice.
     *
     * @param vacancies the partitions in which the sender coordinates no updates; must not be modified
     */
    record LaneProbe(long request, int partition, boolean receiverIsSlow, boolean senderIsDemoted, BitSet vacancies)
            implements ProbeMessage, PeerRequest {
        /** A lane drops a request that has waited for longer than its timeout. */
        private static final long TIMEOUT_NANOS = 10_000_000_000L;

        @Override
        public ReplicaId replica() {
            return ProbeMessage.super.replica();
        }

        @Override
        public long timeoutNanos() {
            return TIMEOUT_NANOS;
        }

        @Override
        public long fingerprint() {
            return 0;
        }

        @Override
        public long bytes() {
            return MessageSizes.MESSAGE + vacancies.length() / Byte.SIZE;
        }

        @Override
        public Urgency urgency() {
            return Urgency.CALLER;
        }
    }

    /** @param busy true if this is not the probe's answer, but says that it is queued for a lane that makes progress */
    record LaneProbeResponse(long request, int partition, boolean busy) implements ProbeMessage, PeerResponse {
        public static final LaneProbeResponse BUSY = new LaneProbeResponse(0, 0, true);
    }
}
