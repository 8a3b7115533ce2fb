package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.storage.WithheldSpace.VolumeUsage;
import io.whorl.storage.directory.TimeMarker;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slice rewrites 10 of a database's 100 bytes, with 50 to spare. */
class WithheldSpaceTest {
    @TempDir
    Path database;

    private WithheldSpace withheld;

    @BeforeEach
    void start() {
        withheld = new WithheldSpace(database, 2, 0);
    }

    @Test
    void suspends_a_purge_until_the_space_of_its_input_is_back() {
        assertThat(isSuspendedWith(40)).isTrue();
        assertThat(withheld.mayResume(rewritten(40), 1, true)).isFalse();
        assertThat(withheld.mayResume(rewritten(50), 1, true)).isTrue();
    }

    @Test
    void does_not_take_the_file_of_another_program_for_a_snapshot() {
        assertThat(isSuspendedWith(20)).isFalse();
    }

    @Test
    void resumes_once_a_purge_cannot_fill_the_disk() {
        assertThat(isSuspendedWith(40)).isTrue();
        assertThat(withheld.mayResume(new VolumeUsage(Map.of("3.sst", 10L), 40), 1, true))
                .isTrue();
    }

    @Test
    void tries_again_once_when_a_purge_is_due_and_once_when_the_disk_is_full() {
        long later = Duration.ofMinutes(5).toNanos();
        assertThat(isSuspendedWith(40)).isTrue();
        assertThat(withheld.mayResume(rewritten(40), later, false)).isFalse();
        assertThat(withheld.mayResume(rewritten(40), later, true)).isTrue();

        assertThat(isSuspendedWith(40)).isTrue();
        assertThat(withheld.mayResume(rewritten(40), later, true)).isFalse();
        assertThat(withheld.mayResume(rewritten(-1), later, true)).isTrue();
    }

    @Test
    void no_suspension_lasts_forever() {
        for (int purge = 0; purge < 2; purge++) {
            withheld.onPurgeStarted(new VolumeUsage(Map.of("1.sst", 10L, "2.sst", 90L), 9));
            withheld.onSlicePurged(rewritten(-1));
            assertThat(withheld.suspendIfLost(0)).isTrue();
        }
        assertThat(withheld.mayResume(rewritten(-1), 1, true)).isFalse();
        assertThat(withheld.mayResume(rewritten(-1), Duration.ofHours(1).toNanos(), true))
                .isTrue();

        withheld.onPurgeCompleted(0);
        assertThat(withheld.isSuspended()).isFalse();
        assertThat(isSuspendedWith(50)).isFalse();
    }

    @Test
    void a_suspension_outlasts_restarts_until_a_purge_completes() {
        assertThat(isSuspendedWith(40)).isTrue();
        assertThat(isSuspendedWith(40)).isTrue();

        start();
        assertThat(withheld.isSuspended()).isTrue();
        assertThat(withheld.mayResume(rewritten(40), Duration.ofMinutes(5).toNanos(), true))
                .isFalse();
        assertThat(withheld.mayResume(rewritten(50), 1, false)).isTrue();
        assertThat(withheld.mayResume(rewritten(-1), 1, false)).isTrue();

        withheld.onPurgeCompleted(0);
        start();
        assertThat(withheld.isSuspended()).isFalse();
    }

    @Test
    void a_restart_does_not_prolong_a_suspension() {
        assertThat(isSuspendedWith(40)).isTrue();
        new TimeMarker(database.resolve("PURGE_SUSPENDED")).write(Instant.now().minus(Duration.ofDays(1)));

        start();
        assertThat(withheld.mayResume(rewritten(40), 1, false)).isTrue();
    }

    @Test
    void returned_space_makes_a_probe_unnecessary_unless_a_restart_may_explain_it() {
        assertThat(isSuspendedWith(40)).isTrue();
        start();
        assertThat(withheld.needsProbe(rewritten(50), 1)).isTrue();

        assertThat(isSuspendedWith(40)).isTrue();
        assertThat(withheld.needsProbe(rewritten(40), 1)).isTrue();
        assertThat(withheld.needsProbe(rewritten(50), 1)).isFalse();
    }

    @Test
    void a_purge_that_closely_follows_a_complete_one_needs_no_probe() {
        withheld.onPurgeCompleted(0);

        assertThat(withheld.needsProbe(rewritten(50), 1)).isFalse();
        assertThat(withheld.needsProbe(rewritten(50), Duration.ofMinutes(1).toNanos()))
                .isTrue();
    }

    private boolean isSuspendedWith(long spareBytes) {
        withheld.onPurgeStarted(new VolumeUsage(Map.of("1.sst", 10L, "2.sst", 90L), 50));
        withheld.onSlicePurged(rewritten(spareBytes));
        return withheld.suspendIfLost(0);
    }

    private static VolumeUsage rewritten(long spareBytes) {
        return new VolumeUsage(Map.of("3.sst", 10L, "2.sst", 90L), spareBytes);
    }
}
