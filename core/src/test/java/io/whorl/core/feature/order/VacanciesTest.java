package io.whorl.core.feature.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.ReplicaId;
import java.time.Duration;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class VacanciesTest {
    private static final long EPOCH = 5;
    private static final ReplicaId REPLICA = new ReplicaId(EPOCH, 0);

    private final Vacancies.VacancyNotice notice =
            new Vacancies.VacancyNotice(1, EPOCH, BitSet.valueOf(new long[] {1}));
    private final Vacancies vacancies = new Vacancies();

    @Test
    void a_notice_covers_the_slots_and_buckets_of_its_epoch_for_a_limited_time() {
        vacancies.onNotice(notice, 0, EPOCH, 0);

        assertThat(vacancies.covers(REPLICA, EPOCH, 1, 1)).isTrue();
        assertThat(vacancies.covers(REPLICA, EPOCH + 1, 1, 1)).isFalse();
        assertThat(vacancies.covers(new ReplicaId(EPOCH + 1, 0), EPOCH, 1, 1)).isFalse();
        assertThat(vacancies.covers(REPLICA, EPOCH, 1, Duration.ofSeconds(5).toNanos()))
                .isFalse();
    }

    @Test
    void a_notice_from_before_a_slot_change_is_ignored() {
        vacancies.onNotice(notice, 0, EPOCH + 1, 0);

        assertThat(vacancies.covers(REPLICA, EPOCH + 1, 1, 1)).isFalse();
    }
}
