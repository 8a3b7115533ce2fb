package io.whorl.core.node.runtime;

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
        distances.setMembersInOtherZones(Set.of(OTHER_ZONE), member -> "b");
        measure(SAME_ZONE, 80, 80, 80);
        measure(OTHER_ZONE, 1, 80, 90);
        assertThat(distances.isAnyDistant()).isFalse();

        measure(OTHER_ZONE, 85);

        assertThat(distances.distantMembers()).containsExactly(OTHER_ZONE);
        assertThat(distances.distanceNanos(OTHER_ZONE)).isEqualTo(80 * MILLISECOND);
    }

    @Test
    void a_disconnected_member_does_not_keep_its_zone_near() {
        NodeId stopped = new NodeId(3);
        distances.setMembersInOtherZones(Set.of(OTHER_ZONE, stopped), member -> "b");
        measure(stopped, 1, 1, 1);
        distances.onDisconnected(stopped);

        measure(OTHER_ZONE, 80, 80, 80);

        assertThat(distances.distanceNanos(OTHER_ZONE)).isEqualTo(80 * MILLISECOND);
    }

    @Test
    void a_slow_member_is_no_farther_away_than_the_rest_of_its_zone() {
        NodeId slow = new NodeId(3);
        NodeId far = new NodeId(4);
        distances.setMembersInOtherZones(Set.of(OTHER_ZONE, slow, far), member -> member.equals(far) ? "c" : "b");
        measure(OTHER_ZONE, 1, 1, 9);
        measure(slow, 300, 300, 300);
        measure(far, 300, 300, 300);
        assertThat(distances.distantMembers()).containsExactly(far);

        measure(OTHER_ZONE, 80, 80, 80);
        assertThat(distances.distanceNanos(slow)).isEqualTo(80 * MILLISECOND);
    }

    @Test
    void the_only_member_of_a_near_zone_does_not_become_distant_while_a_third_zone_stays_near() {
        NodeId slow = new NodeId(3);
        distances.setMembersInOtherZones(Set.of(OTHER_ZONE, slow), NodeId::toString);
        measure(OTHER_ZONE, 1, 1, 1);
        measure(slow, 1, 300, 300, 300);
        assertThat(distances.isAnyDistant()).isFalse();

        measure(OTHER_ZONE, 300, 300, 300);
        assertThat(distances.distantMembers()).containsExactly(OTHER_ZONE, slow);
    }

    @Test
    void a_former_member_is_forgotten() {
        distances.setMembersInOtherZones(Set.of(OTHER_ZONE), member -> "b");
        measure(OTHER_ZONE, 80);
        assertThat(distances.maxDistanceNanos()).isEqualTo(80 * MILLISECOND);

        distances.setMembersInOtherZones(Set.of(), member -> "b");

        assertThat(distances.maxDistanceNanos()).isZero();
    }
}
