package io.whorl.core.store.seen;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.DotSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private static final ReplicaId ID = new ReplicaId(1, 0);
    private static final long HOUR = 3_600_000_000_000L;
    private static final long HOUR_MILLIS = 3_600_000L;
    private static final long PERIOD = 16 * HOUR;
    private static final DotSet LOGGED = dots(1, 6);

    private final TestStorage storage = new TestStorage();
    private final LogRetention source = new LogRetention(ID, new TestStorage());
    private final LogRetention receiver = new LogRetention(ID, storage);

    @BeforeEach
    void date_two_dots_at_hour_0_and_two_at_hour_4() {
        source.update(dots(1, 2), 1, PERIOD, 0);
        source.update(dots(1, 4), 2, PERIOD, 4 * HOUR);
    }

    @Test
    void dots_keep_their_ages_on_a_node_with_another_clock() {
        receiver.adopt(source.ages(10 * HOUR), 110 * HOUR);

        assertThat(prunedAt(receiver, 115)).isEqualTo(DotSet.empty());
        assertThat(receiver.expiredRetirement()).isZero();
        assertThat(prunedAt(receiver, 116)).isEqualTo(dots(1, 2));
        assertThat(receiver.expiredRetirement()).isEqualTo(1);
        assertThat(prunedAt(receiver, 120)).isEqualTo(dots(1, 4));
    }

    @Test
    void adopted_ages_survive_a_restart() {
        receiver.adopt(source.ages(10 * HOUR), 0);
        receiver.persist(0, 110 * HOUR_MILLIS);

        LogRetention restarted = new LogRetention(ID, storage);
        restarted.persist(12 * HOUR, 112 * HOUR_MILLIS);

        assertThat(prunedAt(restarted, 15)).isEqualTo(DotSet.empty());
        assertThat(prunedAt(restarted, 16)).isEqualTo(dots(1, 2));
    }

    @Test
    void unreadable_ages_begin_the_period_again() {
        receiver.adopt(new byte[16], 0);

        assertThat(prunedAt(receiver, 100)).isEqualTo(DotSet.empty());
        assertThat(prunedAt(receiver, 116)).isEqualTo(LOGGED);
    }

    @Test
    void a_full_log_drops_the_oldest_kept_dots_and_no_owed_one() {
        assertThat(source.restrict(new PruneResult(dots(1, 5), 0), LOGGED, 5).dots())
                .isEqualTo(dots(1, 2));
        assertThat(source.owed(dots(3, 6))).isEqualTo(dots(6, 6));
    }

    private static DotSet prunedAt(LogRetention retention, int hour) {
        retention.update(LOGGED, 2, PERIOD, hour * HOUR);
        return retention.restrict(new PruneResult(LOGGED, 0), LOGGED, 100).dots();
    }

    private static DotSet dots(long from, long to) {
        return DotSet.range(new Actor(1, 0, ActorRole.REPLICA), from, to);
    }
}
