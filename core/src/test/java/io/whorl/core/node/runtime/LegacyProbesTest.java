package io.whorl.core.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.ProbeMessage;
import io.whorl.core.message.ProbeMessage.LaneProbe;
import io.whorl.core.message.ProbeMessage.LaneProbeResponse;
import io.whorl.core.message.ReplicaMessage;
import io.whorl.core.message.value.RejectionReason;
import io.whorl.core.ring.ReplicaId;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

/** The expected messages are those of release e0139397. */
class LegacyProbesTest {
    private static final ReplicaId LANE = new ReplicaId(Long.MAX_VALUE, 5);

    @Test
    void a_probe_is_a_read_whose_key_carries_the_notice() {
        assertTranslates(new LaneProbe(7, 5, false, false, new BitSet()), read(new byte[] {0}));
        assertTranslates(new LaneProbe(7, 5, true, false, new BitSet()), read(new byte[] {1}));
        assertTranslates(new LaneProbe(7, 5, false, true, new BitSet()), read(new byte[] {2}));
        assertTranslates(
                new LaneProbe(7, 5, false, false, BitSet.valueOf(new long[] {0x201})), read(new byte[] {3, 1, 2}));
    }

    @Test
    void a_response_is_a_rejection() {
        assertTranslates(
                new LaneProbeResponse(7, 5, false),
                new ReplicaMessage.RequestRejected(7, LANE, RejectionReason.UNKNOWN_BUCKET, ""));
        assertTranslates(
                LaneProbeResponse.BUSY,
                new ReplicaMessage.RequestRejected(
                        0, new ReplicaId(Long.MAX_VALUE, 0), RejectionReason.OVERLOADED, ""));
    }

    private static ReplicaMessage read(byte[] key) {
        return new ReplicaMessage.Read(7, LANE, 0, key, false, false, 10_000_000_000L);
    }

    private static void assertTranslates(ProbeMessage current, ReplicaMessage released) {
        assertThat(LegacyProbes.encode(current)).usingRecursiveComparison().isEqualTo(released);
        assertThat(LaneProbes.isProbe(released)).isTrue();
        assertThat(LegacyProbes.decode(released)).isEqualTo(current);
    }
}
