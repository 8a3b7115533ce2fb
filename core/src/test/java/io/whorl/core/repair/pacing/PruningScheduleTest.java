package io.whorl.core.repair.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PruningScheduleTest {
    private long served;
    private final PruningSchedule schedule = new PruningSchedule(() -> served);

    @Test
    void a_lane_that_is_not_busy_prunes_in_every_round_however_many_replicas_it_has() {
        assertThat(pruned(10_000, PruningSchedule.BUSY_REQUESTS - 1, 3)).containsExactly(1, 2, 3);
    }

    @Test
    void a_busy_lane_prunes_once_there_are_enough_requests_per_replica() {
        assertThat(pruned(256, 256 * PruningSchedule.MIN_REQUESTS_PER_REPLICA / 2, 6))
                .containsExactly(2, 4, 6);
        assertThat(pruned(256, 256 * PruningSchedule.MIN_REQUESTS_PER_REPLICA, 3))
                .containsExactly(1, 2, 3);
    }

    @Test
    void a_busy_lane_skips_a_bounded_number_of_rounds() {
        assertThat(pruned(10_000, PruningSchedule.BUSY_REQUESTS, 12)).containsExactly(6, 12);
    }

    @Test
    void prunes_in_the_first_round_after_the_load() {
        assertThat(pruned(10_000, PruningSchedule.BUSY_REQUESTS, 2)).isEmpty();
        assertThat(pruned(10_000, 0, 1)).containsExactly(1);
    }

    /** Runs the given number of rounds, and returns those that pruned, counting from 1. */
    private List<Integer> pruned(int replicas, long requestsEachRound, int rounds) {
        List<Integer> pruned = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            int number = round;
            served += requestsEachRound;
            schedule.runRound(replicas, () -> {
                served += replicas;
                pruned.add(number);
            });
        }
        return pruned;
    }
}
