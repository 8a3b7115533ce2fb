package io.whorl.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Liveness;
import io.whorl.api.Standing;
import io.whorl.console.ClusterOverview.MemberReport;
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

        assertThat(ClusterWarning.of(List.of(), members, List.of(), Map.of()))
                .extracting(ClusterWarning::problem)
                .containsExactly("b:7701 is down.", "Zone paris is away: all 2 of its members are down or cut off.");
    }
}
