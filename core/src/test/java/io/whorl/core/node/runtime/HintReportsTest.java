package io.whorl.core.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HintReportsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId PEER = new NodeId(2);

    private final HintReports reports = new HintReports(SECOND);
    private long now;

    @BeforeEach
    void twoMembers() {
        reports.setMembers(List.of(SELF, PEER));
    }

    @Test
    void hints_may_be_in_flight_until_all_members_have_been_without_them_for_a_while() {
        reportNoHints(10);
        assertThat(reports.mayHintsBeInFlight(now)).isTrue();
        reportNoHints(30);
        assertThat(reports.mayHintsBeInFlight(now)).isFalse();
    }

    @Test
    void one_report_of_hints_restarts_the_wait() {
        reportNoHints(40);
        reports.record(PEER, true, now);
        reportNoHints(10);
        assertThat(reports.mayHintsBeInFlight(now)).isTrue();
    }

    @Test
    void a_member_that_stops_reporting_may_be_collecting_hints() {
        reportNoHints(40);
        now += 20 * SECOND;
        assertThat(reports.mayHintsBeInFlight(now)).isTrue();
        reportNoHints(1);
        assertThat(reports.mayHintsBeInFlight(now)).isTrue();
    }

    @Test
    void a_single_node_has_no_hints_to_wait_for() {
        reports.setMembers(List.of(SELF));
        assertThat(reports.mayHintsBeInFlight(now)).isFalse();
    }

    @Test
    void an_old_report_does_not_show_that_no_hints_are_left() {
        reportNoHints(1);

        assertThat(reports.haveAllReportedNone(SECOND, now + SECOND)).isTrue();
        assertThat(reports.haveAllReportedNone(SECOND, now + SECOND + 1)).isFalse();
    }

    private void reportNoHints(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            reports.record(SELF, false, now);
            reports.record(PEER, false, now);
        }
    }
}
