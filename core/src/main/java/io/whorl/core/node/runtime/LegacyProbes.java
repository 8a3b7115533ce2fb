package io.whorl.core.node.runtime;

import io.whorl.core.message.Message;
import io.whorl.core.message.ProbeMessage;
import io.whorl.core.message.ProbeMessage.LaneProbe;
import io.whorl.core.message.ProbeMessage.LaneProbeResponse;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.RejectionReason;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Translates probes for the releases that lack {@link ProbeMessage}. For those, a probe is a read of a bucket that cannot
 * exist, which they reject on the lane of its partition. The first byte of the read's key is the notice.
 */
public final class LegacyProbes {
    private static final byte RECEIVER_IS_SLOW = 1;
    private static final byte SENDER_IS_DEMOTED = 2;

    /** Followed by one bit for each partition. */
    private static final byte SENDER_HAS_VACANCIES = 3;

    private LegacyProbes() {}

    static Message encode(ProbeMessage message) {
        if (!(message instanceof LaneProbe probe)) {
            boolean isBusy = message.equals(LaneProbeResponse.BUSY);
            RejectionReason reason = isBusy ? RejectionReason.OVERLOADED : RejectionReason.UNKNOWN_BUCKET;
            return new ReplicaMessage.RequestRejected(message.request(), message.replica(), reason, "");
        }
        byte[] bits = probe.vacancies().toByteArray();
        byte[] key = new byte[1 + bits.length];
        System.arraycopy(bits, 0, key, 1, bits.length);
        if (probe.receiverIsSlow()) {
            key[0] = RECEIVER_IS_SLOW;
        } else if (probe.senderIsDemoted()) {
            key[0] = SENDER_IS_DEMOTED;
        } else if (bits.length > 0) {
            key[0] = SENDER_HAS_VACANCIES;
        }
        return new ReplicaMessage.Read(probe.request(), probe.replica(), 0, key, false, false, probe.timeoutNanos());
    }

    /** Converts a message for which {@link LaneProbes#isProbe} holds. A rejection, by any release, counts as the answer. */
    public static ProbeMessage decode(ReplicaMessage message) {
        if (message instanceof ProbeMessage current) {
            return current;
        }
        int partition = message.replica().partition();
        if (!(message instanceof ReplicaMessage.Read read)) {
            return new LaneProbeResponse(message.request(), partition, message.request() == 0);
        }
        byte[] key = read.key();
        byte notice = key.length == 0 ? 0 : key[0];
        BitSet vacancies =
                notice == SENDER_HAS_VACANCIES ? BitSet.valueOf(Arrays.copyOfRange(key, 1, key.length)) : new BitSet();
        return new LaneProbe(
                read.request(), partition, notice == RECEIVER_IS_SLOW, notice == SENDER_IS_DEMOTED, vacancies);
    }
}
