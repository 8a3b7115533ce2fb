package io.whorl.core.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.NodeId;
import org.junit.jupiter.api.Test;

/** Tests that a steady trickle of hints does not flood the log. */
class HandoffLogTest {
    private static final long SECOND = 1_000_000_000L;
    private static final NodeId TARGET = new NodeId(1);

    private final HintBudget budget = new HintBudget(HintOptions.DEFAULT, delta -> true);

    @Test
    void one_line_per_target_and_minute_reports_all_hints() {
        assertThat(budget.countToLog(TARGET, 1, 0)).isEqualTo(1);
        for (int second = 1; second < 60; second++) {
            assertThat(budget.countToLog(TARGET, 1, second * SECOND)).isZero();
        }
        assertThat(budget.countToLog(new NodeId(2), 5, 59 * SECOND)).isEqualTo(5);
        assertThat(budget.countToLog(TARGET, 1, 60 * SECOND)).isEqualTo(60);
    }

    @Test
    void the_handoff_after_an_outage_is_logged_at_once() {
        budget.countToLog(TARGET, 1, 0);
        budget.onTargetReturned(TARGET);

        assertThat(budget.countToLog(TARGET, 20, SECOND)).isEqualTo(20);
    }

    @Test
    void the_hint_limit_warning_is_not_repeated_after_each_delivered_hint() {
        budget.onAdded(TARGET);
        assertThat(budget.isFirstRejection(TARGET)).isTrue();
        budget.onDelivered(TARGET, 0);
        assertThat(budget.isFirstRejection(TARGET)).isFalse();

        budget.countToLog(TARGET, budget.takeDeliveredCount(TARGET), 0);
        assertThat(budget.isFirstRejection(TARGET)).isTrue();
    }
}
