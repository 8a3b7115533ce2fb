package io.whorl.core.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.message.consensus.Term;
import io.whorl.core.spi.SkippedTime;
import io.whorl.core.testing.WorldNode;
import org.junit.jupiter.api.Test;

class VersionAgesTest {
    private static final byte[] KEY = WorldNode.bytes("lock");
    private static final RegisterRecord FIRST = new RegisterRecord(new Term(1, 1, 1), 1, 7, KEY);

    private final VersionAges ages = new VersionAges(100, SkippedTime.NONE);

    @Test
    void a_value_from_before_the_start_is_aged_from_the_start() {
        assertThat(ages.ageNanos(KEY, 150)).isEqualTo(50);
    }

    @Test
    void a_new_term_keeps_the_age_and_another_change_resets_it() {
        ages.onStored(KEY, FIRST, 200);
        ages.onStored(KEY, FIRST.withTerm(new Term(1, 2, 2)), 300);
        assertThat(ages.ageNanos(KEY, 400)).isEqualTo(200);

        ages.onStored(KEY, new RegisterRecord(new Term(1, 3, 3), FIRST.version(), 8, KEY), 500);
        assertThat(ages.ageNanos(KEY, 600)).isEqualTo(100);
    }

    @Test
    void an_evicted_register_is_never_reported_as_older_than_it_is() {
        ages.onStored(KEY, FIRST, 200);
        for (int i = 0; i < 10_000; i++) {
            ages.onStored(WorldNode.bytes("other-" + i), FIRST, 300);
        }

        assertThat(ages.ageNanos(KEY, 400)).isEqualTo(100);
    }

    @Test
    void released_locks_do_not_evict_a_dead_owners_lock() {
        ages.onStored(KEY, FIRST, 200);
        for (int i = 0; i < 10_000; i++) {
            byte[] other = WorldNode.bytes("other-" + i);
            ages.onStored(other, FIRST, 300);
            ages.onStored(other, new RegisterRecord(FIRST.term(), 2, 8, null), 300);
        }

        assertThat(ages.ageNanos(KEY, 400)).isEqualTo(200);
    }
}
