package io.whorl.core.feature.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.testing.SeededRandom;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.ChecksumEnvelope;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.DotSet.DotSetBuilder;
import io.whorl.core.version.DotSetCodec;
import io.whorl.core.version.MalformedBytesException;
import io.whorl.core.version.RetiredIncarnations;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeTokenTest {
    private static final RetiredIncarnations RETIRED =
            RetiredIncarnations.none().with(4, List.of(99L));

    private static DotSet dots(int actors) {
        DotSetBuilder dots = DotSet.builder().join(DotSet.ofRetired(RETIRED.latestNumber(), RETIRED));
        for (int i = 1; i <= actors; i++) {
            dots.addRange(new Actor(-i, 0, ActorRole.REPLICA), 1, 5_000);
        }
        return dots.build();
    }

    @Test
    void keeps_the_positions_and_the_rest_of_the_floors() {
        DotSet beyond = DotSet.of(new Dot(new Actor(7, 1, ActorRole.FALLBACK), 9));
        List<FollowPosition> positions = List.of(
                FollowPosition.UNKNOWN,
                new FollowPosition(dots(3), dots(3), true),
                new FollowPosition(dots(2), dots(2).join(beyond), true));

        ChangeToken decoded = ChangeToken.decode(new ChangeToken(1, 2, new byte[] {3}, 4, positions).encode());

        assertThat(decoded.positions())
                .containsExactly(
                        FollowPosition.UNKNOWN,
                        new FollowPosition(dots(3), DotSet.empty(), true),
                        new FollowPosition(dots(2), beyond, true));
        assertThat(decoded.newestRetirement()).isEqualTo(4);
        assertThat(decoded.endPartition()).isEqualTo(7);
    }

    @Test
    void a_token_of_256_partitions_and_nine_actors_has_less_than_half_the_size_of_its_dot_sets() {
        List<FollowPosition> positions = Collections.nCopies(256, new FollowPosition(dots(9), dots(9), true));

        assertThat(new ChangeToken(1, 2, new byte[0], 0, positions).encode().length)
                .isLessThan(256 * DotSetCodec.size(dots(9)) / 2);
    }

    @Test
    void changed_bytes_with_a_correct_checksum_are_rejected_or_are_a_token() {
        byte[] valid =
                new ChangeToken(1, 2, new byte[] {3}, 0, List.of(new FollowPosition(dots(2), dots(3), true))).encode();
        SeededRandom random = new SeededRandom(1);
        int rejected = 0;
        for (int i = 0; i < 5_000; i++) {
            byte[] payload = ChecksumEnvelope.open(valid[0], valid);
            payload[random.nextInt(payload.length)] = (byte) random.nextInt(256);
            try {
                ChangeToken.decode(ChecksumEnvelope.seal(valid[0], payload));
            } catch (MalformedBytesException e) {
                rejected++;
            }
        }
        assertThat(rejected).isBetween(500, 4_500);
    }
}
