package io.whorl.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.NodeId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerDistancesTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final NodeId SAME_ZONE = new NodeId(1);
    private static final NodeId OTHER_ZONE = new NodeId(2);

    private final PeerDistances distances = new PeerDistances();

    private void measure(NodeId member, long... millis) {
        for (long sample : millis) {
            distances.onRoundTrip(member, sample * MILLISECOND);
        }
    }

    @Test
    void a_member_is_distant_only_if_it_is_in_another_zone_and_three_probes_in_a_row_were_slow() {
        distances.setMembersInOtherZones(Set.of(OTHER_ZONE));
        measure(SAME_ZONE, 80, 80, 80);
        measure(OTHER_ZONE, 1, 80, 90);
        assertThat(distances.isAnyDistant()).isFalse();

        measure(OTHER_ZONE, 85);

        assertThat(distances.distantMembers()).containsExactly(OTHER_ZONE);
        assertThat(distances.distanceNanos(OTHER_ZONE)).isEqualTo(80 * MILLISECOND);
    }

    @Test
    void a_former_member_is_forgotten() {
        distances.setMembersInOtherZones(Set.of(OTHER_ZONE));
        measure(OTHER_ZONE, 80);
        assertThat(distances.maxDistanceNanos()).isEqualTo(80 * MILLISECOND);

        distances.setMembersInOtherZones(Set.of());

        assertThat(distances.maxDistanceNanos()).isZero();
    }
}
