package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.storage.PurgeSchedule.PurgeDelay;
import io.whorl.storage.PurgeSchedule.PurgeSample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests when a database of 2,000 MiB is purged. Its normal delay is 8,000 s. */
class PurgeScheduleTest {
    private static final long MIB = 1 << 20;

    /** Returns the seconds at which a purge is due, given the MiB that have been dropped by each second. */
    private static List<Long> purges(long seconds, boolean succeed, LongUnaryOperator droppedMib) {
        PurgeSchedule schedule = new PurgeSchedule(PurgeDelay.DEFAULT, 0, Duration.ZERO);
        List<Long> purges = new ArrayList<>();
        for (long second = 1; second <= seconds; second++) {
            long dropped = droppedMib.applyAsLong(second) * MIB;
            PurgeSample sample = new PurgeSample(
                    Duration.ofSeconds(second).toNanos(), dropped, 2_000 * MIB, dropped, 0, 9_000 * MIB, 100 * MIB);
            if (schedule.isDue(sample)) {
                purges.add(second);
                schedule.onPurged(sample, succeed);
            }
        }
        return purges;
    }

    @Test
    void purges_once_soon_after_the_last_replica_of_a_move_is_dropped() {
        assertThat(purges(20_000, true, second -> 5 * Math.min(second, 100))).containsExactly(115L);
    }

    private static PurgeSample sample(long second, long sequence, long spareMib) {
        return new PurgeSample(
                Duration.ofSeconds(second).toNanos(), sequence, 2_000 * MIB, 0, 0, spareMib * MIB, 100 * MIB);
    }

    @Test
    void counts_the_time_before_a_restart() {
        PurgeSchedule schedule = new PurgeSchedule(PurgeDelay.DEFAULT, 0, Duration.ofSeconds(7_200));
        assertThat(schedule.isDue(sample(799, 1, 9_000))).isFalse();
        assertThat(schedule.isDue(sample(800, 1, 9_000))).isTrue();
    }

    /** Returns the seconds at which a full disk is purged, given the MiB that have been deleted by each second. */
    private static List<Long> purgesWhileFull(long seconds, long missingMib, LongUnaryOperator deletedMib) {
        PurgeSchedule schedule = new PurgeSchedule(PurgeDelay.DEFAULT, 0, Duration.ZERO);
        List<Long> purges = new ArrayList<>();
        for (long second = 0; second <= seconds; second++) {
            long deleted = deletedMib.applyAsLong(second) * MIB;
            PurgeSample sample = new PurgeSample(
                    Duration.ofSeconds(second).toNanos(),
                    deleted,
                    2_000 * MIB,
                    0,
                    deleted,
                    -missingMib * MIB,
                    100 * MIB);
            if (schedule.isDue(sample)) {
                purges.add(second);
                schedule.onPurged(sample, true);
            }
        }
        return purges;
    }

    @Test
    void leaves_a_few_deletes_on_a_full_disk_to_the_normal_delay() {
        assertThat(purgesWhileFull(9_000, 50, second -> Math.min(second, 19))).containsExactly(0L, 8_000L);
    }

    @Test
    void purges_a_few_deletes_after_a_minute_if_that_lets_writes_resume() {
        assertThat(purgesWhileFull(9_000, 2, second -> Math.min(second, 3))).containsExactly(0L, 60L);
    }

    @Test
    void purges_a_full_disk_once_after_a_series_of_deletes() {
        assertThat(purgesWhileFull(9_000, 50, second -> Math.min(second, 30))).containsExactly(0L, 31L);
    }

    @Test
    void purges_a_full_disk_during_deletes_that_never_pause() {
        assertThat(purgesWhileFull(130, 50, second -> second)).containsExactly(0L, 60L, 120L);
        assertThat(purgesWhileFull(25, 50, second -> 10 * second)).containsExactly(0L, 10L, 20L);
    }

    @Test
    void purges_a_full_disk_after_a_drop_and_after_changes_that_were_not_measured() {
        PurgeSchedule schedule = new PurgeSchedule(PurgeDelay.DEFAULT, 0, Duration.ZERO);
        schedule.onPurged(sample(0, 1, -1), true);
        assertThat(schedule.isDue(new PurgeSample(1, 2, 2_000 * MIB, MIB, 0, -1, 100 * MIB)))
                .isTrue();

        schedule.onPurged(sample(1, 2, -1), true);
        assertThat(schedule.isDue(sample(7, 3, 1))).isFalse();
        assertThat(schedule.isDue(sample(13, 4, -1))).isTrue();
    }

    @Test
    void purges_a_nearly_full_disk_only_when_writes_have_taken_space() {
        PurgeSchedule schedule = new PurgeSchedule(PurgeDelay.DEFAULT, 0, Duration.ZERO);
        assertThat(schedule.isDue(sample(1, 1, 100))).isFalse();
        assertThat(schedule.isDue(sample(2, 2, 99))).isTrue();
        schedule.onPurged(sample(2, 2, 99), true);
        assertThat(schedule.isDue(sample(3, 3, 90))).isFalse();
        assertThat(schedule.isDue(sample(4, 4, 46))).isFalse();
        assertThat(schedule.isDue(sample(5, 5, 45))).isTrue();
        schedule.onPurged(sample(5, 5, 45), true);
        assertThat(schedule.isDue(sample(6, 6, 40))).isFalse();
        assertThat(schedule.isDue(sample(7, 7, 20)))
                .as("before writes are rejected")
                .isTrue();
    }

    @Test
    void leaves_a_small_drop_to_the_normal_delay() {
        assertThat(purges(20_000, true, second -> 200)).containsExactly(8_000L);
    }

    @Test
    void purges_during_a_move_that_never_pauses() {
        assertThat(purges(1_700, true, second -> second)).containsExactly(800L, 1_600L);
    }

    @Test
    void repeats_a_failed_purge_after_ten_minutes() {
        assertThat(purges(1_300, false, second -> 500)).containsExactly(16L, 616L, 1_216L);
    }
}
