package io.whorl.core.feature.register.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.feature.register.RegisterCaches;
import io.whorl.core.message.consensus.RegisterRecord;
import io.whorl.core.message.consensus.Term;
import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.SkippedTime;
import io.whorl.core.testing.WorldNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionAgesTest {
    private static final byte[] KEY = WorldNode.bytes("lock");
    private static final RegisterRecord FIRST = new RegisterRecord(new Term(1, 1, 1), 1, 7, KEY);

    private final RegisterCaches caches = new RegisterCaches(128 << 10);
    private final VersionAges ages = new VersionAges(caches, new ReplicaId(1, 0), 100, SkippedTime.NONE);

    @Test
    void a_value_from_before_the_start_is_aged_from_the_start() {
        assertThat(ages.ageNanos(KEY, 150)).isEqualTo(50);
    }

    @Test
    void a_new_term_keeps_the_age_and_another_change_resets_it() {
        ages.onStored(KEY, FIRST, true, 200);
        ages.onStored(KEY, FIRST.withTerm(new Term(1, 2, 2)), true, 300);
        assertThat(ages.ageNanos(KEY, 400)).isEqualTo(200);

        ages.onStored(KEY, new RegisterRecord(new Term(1, 3, 3), FIRST.version(), 8, KEY), true, 500);
        assertThat(ages.ageNanos(KEY, 600)).isEqualTo(100);
    }

    @Test
    void an_age_is_complete_only_if_the_replica_remembers_the_change_itself() {
        assertThat(ages.isComplete(KEY)).isFalse();
        ages.onStored(KEY, FIRST, true, 200);
        ages.onStored(KEY, FIRST.withTerm(new Term(1, 2, 2)), false, 300);
        assertThat(ages.isComplete(KEY)).isTrue();

        ages.onStored(KEY, new RegisterRecord(FIRST.term(), 2, 8, KEY), false, 400);
        assertThat(ages.isComplete(KEY)).isFalse();
    }

    @Test
    void an_evicted_register_is_never_reported_as_older_than_it_is() {
        ages.onStored(KEY, FIRST, true, 200);
        for (int i = 0; i < 10_000; i++) {
            ages.onStored(WorldNode.bytes("other-" + i), FIRST, true, 300);
        }

        assertThat(ages.ageNanos(KEY, 400)).isEqualTo(100);
    }

    @Test
    void partitions_share_one_bound_and_a_flood_spares_the_few_registers_of_another_bucket() {
        ages.onStored(KEY, FIRST, true, 200);
        ages.onStored(WorldNode.bytes("renewed"), FIRST, true, 250);
        List<VersionAges> flooded = new ArrayList<>();
        for (int partition = 0; partition < 64; partition++) {
            VersionAges other = new VersionAges(caches, new ReplicaId(2, partition), 100, SkippedTime.NONE);
            flooded.add(other);
            other.onStored(KEY, FIRST, true, 200);
            for (int i = 0; i < 100; i++) {
                other.onStored(WorldNode.bytes("other-" + i), FIRST, true, 300);
            }
        }

        assertThat(flooded).extracting(other -> other.ageNanos(KEY, 400)).containsOnly(100L);
        assertThat(ages.ageNanos(KEY, 400)).isEqualTo(200);
    }

    @Test
    void a_closed_cache_never_reports_a_register_as_older_than_it_is() {
        caches.drop(new ReplicaId(1, 0));
        ages.onStored(KEY, FIRST, true, 300);

        assertThat(ages.ageNanos(KEY, 400)).isEqualTo(100);
    }

    @Test
    void released_locks_do_not_evict_a_dead_owners_lock() {
        ages.onStored(KEY, FIRST, true, 200);
        for (int i = 0; i < 10_000; i++) {
            byte[] other = WorldNode.bytes("other-" + i);
            ages.onStored(other, FIRST, true, 300);
            ages.onStored(other, new RegisterRecord(FIRST.term(), 2, 8, null), true, 300);
        }

        assertThat(ages.ageNanos(KEY, 400)).isEqualTo(200);
    }

    @Test
    void an_operation_that_is_applied_again_with_another_version_resets_the_age() {
        ages.onStored(KEY, FIRST, true, 200);

        ages.onStored(KEY, new RegisterRecord(new Term(1, 2, 2), 2, FIRST.operation(), KEY), true, 500);

        assertThat(ages.ageNanos(KEY, 600)).isEqualTo(100);
    }
}
