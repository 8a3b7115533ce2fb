package io.whorl.core.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.state.ClusterChange.MoveId;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MoveWavesTest {
    private static final long SECOND = 1_000_000_000L;

    private final MoveWaves waves = new MoveWaves();

    @Test
    void a_wave_is_due_when_half_of_the_moves_are_copied() {
        waves.onCopied(move(0), 0);
        assertThat(waves.update(moves(0, 4), SECOND)).isFalse();

        waves.onCopied(move(2), 0);
        assertThat(waves.update(moves(0, 4), SECOND)).isTrue();
        assertThat(moves(0, 4)).noneMatch(waves::isReleased);
        waves.begin(0);
        assertThat(moves(0, 4)).filteredOn(waves::isReleased).containsExactly(move(0), move(2));
    }

    @Test
    void moves_that_are_copied_within_moments_share_one_wave() {
        moves(0, 3).forEach(move -> waves.onCopied(move, 0));
        assertThat(waves.update(moves(0, 4), SECOND / 10)).isFalse();

        waves.onCopied(move(3), SECOND / 10);

        assertThat(waves.update(moves(0, 4), SECOND / 10)).isTrue();
    }

    @Test
    void stalled_moves_hold_up_the_others_only_for_seconds() {
        waves.onCopied(move(0), 0);
        waves.onCopied(move(0), 4 * SECOND);

        assertThat(waves.update(moves(0, 32), 5 * SECOND)).isTrue();
    }

    @Test
    void a_move_that_begins_again_waits_for_a_wave_of_its_own() {
        waves.onCopied(move(0), 0);
        waves.begin(0);
        MoveId again = new MoveId(0, 9);
        waves.update(Set.of(again), 0);

        assertThat(waves.isReleased(again)).isFalse();
        assertThat(waves.isReleased(move(0))).isFalse();
    }

    @Test
    void finished_moves_wait_briefly_for_the_rest_of_their_wave() {
        moves(0, 2).forEach(move -> waves.onCopied(move, 0));
        waves.begin(0);

        assertThat(waves.hasStragglers(moves(0, 1), 0)).isTrue();
        assertThat(waves.hasStragglers(moves(0, 2), 0)).isFalse();
        assertThat(waves.hasStragglers(moves(0, 1), SECOND)).isFalse();
    }

    private static MoveId move(int partition) {
        return new MoveId(partition, 1);
    }

    private static Set<MoveId> moves(int from, int to) {
        Set<MoveId> moves = new LinkedHashSet<>();
        for (int partition = from; partition < to; partition++) {
            moves.add(move(partition));
        }
        return moves;
    }
}
