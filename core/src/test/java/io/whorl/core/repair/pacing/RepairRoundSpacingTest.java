package io.whorl.core.repair.pacing;

import static io.whorl.core.repair.pacing.RepairRoundSpacing.BUSY_REQUESTS;
import static io.whorl.core.repair.pacing.RepairRoundSpacing.REPLICAS_PER_INTERVAL;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairRoundSpacingTest {
    private long served;
    private final RepairRoundSpacing spacing = new RepairRoundSpacing(() -> served);

    @Test
    void a_lane_with_few_replicas_runs_a_round_in_every_interval() {
        assertThat(rounds(2 * REPLICAS_PER_INTERVAL - 1, 1_000_000, 3)).containsExactly(1, 2, 3);
    }

    @Test
    void a_lane_that_is_not_busy_runs_a_round_in_every_interval() {
        assertThat(rounds(100_000, BUSY_REQUESTS - 1, 3)).containsExactly(1, 2, 3);
    }

    @Test
    void a_busy_lane_spaces_its_rounds_by_the_number_of_its_replicas() {
        assertThat(rounds(3 * REPLICAS_PER_INTERVAL, BUSY_REQUESTS, 9)).containsExactly(3, 6, 9);
    }

    @Test
    void rounds_are_at_most_ten_intervals_apart() {
        assertThat(rounds(100_000, 1_000_000, 20)).containsExactly(10, 20);
    }

    @Test
    void rounds_resume_after_the_load() {
        assertThat(rounds(100_000, 2 * BUSY_REQUESTS, 1)).isEmpty();
        assertThat(rounds(100_000, 0, 4)).containsExactly(2, 3, 4);
    }

    @Test
    void a_light_steady_load_needs_a_round_only_in_every_fifth_interval() {
        assertThat(rounds(100, 10, 20)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 15, 20);
    }

    @Test
    void the_end_of_a_light_load_restores_the_interval() {
        rounds(100, 10, 11);
        assertThat(rounds(100, 0, 3)).containsExactly(1, 2, 3);
    }

    @Test
    void a_disturbance_restores_the_interval() {
        rounds(100, 10, 11);
        spacing.onDisturbance();
        assertThat(rounds(100, 10, 10)).hasSize(10);
    }

    @Test
    void many_writes_do_not_wait_in_the_log_for_five_intervals() {
        assertThat(rounds(100, PruningSchedule.BUSY_REQUESTS, 20)).hasSize(20);
    }

    /** Lets the given number of intervals pass, and returns those with a round, counting from 1. */
    private List<Integer> rounds(int replicas, long requestsPerInterval, int intervals) {
        List<Integer> rounds = new ArrayList<>();
        for (int interval = 1; interval <= intervals; interval++) {
            served += requestsPerInterval;
            if (!spacing.trySkipInterval() && spacing.isDue(replicas)) {
                served += replicas;
                spacing.onRoundFinished();
                rounds.add(interval);
            }
        }
        return rounds;
    }
}
