package io.whorl.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import org.junit.jupiter.api.Test;

class DotGeneratorTest {
    private static final Actor FIRST = new Actor(7, 0, ActorRole.REPLICA);
    private static final Actor SECOND = new Actor(7, 1, ActorRole.REPLICA);
    private static final Dot LAST = new Dot(FIRST, 5);

    private final DotGenerator dots = new DotGenerator(new ReplicaId(1, 0), SECOND);

    @Test
    void a_resumed_actor_continues_its_dots_but_not_its_subtotals() {
        long origin = dots.origin();

        dots.resume(LAST, DotSet.range(FIRST, 1, 5));

        assertThat(dots.next()).isEqualTo(new Dot(FIRST, 6));
        assertThat(dots.origin()).isEqualTo(origin);
        assertThat(dots.isOfThisGeneration(LAST)).isFalse();
        assertThat(dots.isOfThisGeneration(dots.next())).isTrue();
    }

    @Test
    void an_actor_with_a_missing_dot_is_not_resumed() {
        dots.resume(LAST, DotSet.range(FIRST, 1, 3).add(LAST));

        assertThat(dots.next()).isEqualTo(new Dot(SECOND, 1));
    }

    @Test
    void a_rebuild_after_resuming_takes_an_unused_generation() {
        dots.resume(LAST, DotSet.range(FIRST, 1, 5));

        dots.nextGeneration();

        assertThat(dots.next()).isEqualTo(new Dot(new Actor(7, 2, ActorRole.REPLICA), 1));
        assertThat(dots.areEarlierDotsIn(DotSet.range(FIRST, 1, 4))).isFalse();
        assertThat(dots.areEarlierDotsIn(DotSet.range(FIRST, 1, 5))).isTrue();
    }
}
