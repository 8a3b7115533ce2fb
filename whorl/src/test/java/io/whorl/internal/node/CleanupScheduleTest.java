package io.whorl.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CleanupScheduleTest {
    private static final long SECOND = 1_000_000_000L;

    private final CleanupSchedule schedule = new CleanupSchedule();
    private long now = -100 * SECOND;
    private boolean arePassesComplete = true;

    /** Returns the seconds for which each pass had to wait. */
    private long[] runPasses(int count) {
        return LongStream.range(0, count)
                .map(pass -> {
                    long start = now;
                    while (!schedule.isDue(now)) {
                        now += SECOND;
                    }
                    schedule.endPass(now, arePassesComplete);
                    return (now - start) / SECOND;
                })
                .toArray();
    }

    @Test
    void the_pauses_grow_to_a_quarter_of_an_hour() {
        assertThat(runPasses(100)).startsWith(0, 2, 4, 8, 16).endsWith(900, 900);
    }

    @Test
    void the_fifth_pass_of_a_rebuild_scans_the_replicas() {
        runPasses(3);
        assertThat(schedule.scansReplicas()).isFalse();

        runPasses(1);
        assertThat(schedule.scansReplicas()).isTrue();
    }

    @Test
    void incomplete_passes_decide_nothing_until_the_twentieth() {
        schedule.setStable(true);
        runPasses(4);
        arePassesComplete = false;
        runPasses(15);
        assertThat(schedule.holdsRetirement()).isTrue();

        runPasses(1);
        assertThat(schedule.holdsRetirement()).isFalse();
    }

    @Test
    void retirement_waits_for_five_passes_after_the_rebuild() {
        runPasses(20);
        assertThat(schedule.isDecided()).isTrue();
        assertThat(schedule.holdsRetirement()).isTrue();

        schedule.setStable(true);
        assertThat(runPasses(4)).containsExactly(0, 2, 4, 8);
        assertThat(schedule.holdsRetirement()).isTrue();

        schedule.setStable(true);
        runPasses(1);
        assertThat(schedule.holdsRetirement()).isFalse();
        assertThat(schedule.scansReplicas()).isFalse();
    }
}
