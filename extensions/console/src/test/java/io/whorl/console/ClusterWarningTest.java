package io.whorl.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Liveness;
import io.whorl.api.Standing;
import io.whorl.console.ClusterOverview.MemberReport;
import io.whorl.internal.status.ZoneHealth;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterWarningTest {
    private static MemberReport member(String name, String zone, Liveness liveness) {
        return new MemberReport(name, name + ":7701", zone, 1, Standing.ACTIVE, liveness, false, 0);
    }

    @Test
    void a_zone_whose_members_are_all_down_gets_one_warning() {
        List<MemberReport> members = List.of(
                member("a", "berlin", Liveness.ALIVE),
                member("b", "berlin", Liveness.DEAD),
                member("c", "paris", Liveness.DEAD),
                member("d", "paris", Liveness.DEAD));

        List<ZoneHealth> zones = List.of(
                new ZoneHealth("berlin", List.of("a", "b"), 1, false, List.of()),
                new ZoneHealth("paris", List.of("c", "d"), 0, true, List.of()));

        assertThat(ClusterWarning.of(List.of(), members, zones, List.of(), Map.of()))
                .extracting(ClusterWarning::problem)
                .containsExactly("Zone paris is away: its 2 members are down or cut off.", "b:7701 is down.");
    }
}
