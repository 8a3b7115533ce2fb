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
        PurgeSchedule schedule = new PurgeSchedule(PurgeDelay.DEFAULT, 0);
        List<Long> purges = new ArrayList<>();
        for (long second = 1; second <= seconds; second++) {
            long dropped = droppedMib.applyAsLong(second) * MIB;
            PurgeSample sample = new PurgeSample(Duration.ofSeconds(second).toNanos(), dropped, 2_000 * MIB, dropped);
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
