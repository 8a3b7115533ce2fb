package io.whorl.internal.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Codec;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.HybridClock;
import io.whorl.core.version.Sibling;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReturnedKeysTest {
    private static final long START_MILLIS = 1_000_000;

    private static byte[] key(int number) {
        return Codec.int32().encode(number);
    }

    private static IndexMatch match(int number, long writtenMillis, boolean hasFurtherEntries) {
        long timestamp = new HybridClock(1).next(1_000 * writtenMillis);
        Sibling value = new Sibling(new Dot(new Actor(1, 0, ActorRole.REPLICA), 1), new byte[0], timestamp, 0);
        return new IndexMatch(
                key(number), key(number), new ReadResult(List.of(value), DotSet.empty()), hasFurtherEntries);
    }

    @Test
    void a_long_pass_adds_only_the_keys_that_are_likely_to_come_again() {
        ReturnedKeys returned = new ReturnedKeys(START_MILLIS, 64 << 20);
        IntStream.range(0, ReturnedKeys.ALL_KEYS_UP_TO).forEach(n -> returned.add(match(n, 1, false)));

        returned.add(match(-1, START_MILLIS - 1, false));
        returned.add(match(-2, START_MILLIS, false));
        returned.add(match(-3, 1, true));

        assertThat(IntStream.range(-4, ReturnedKeys.ALL_KEYS_UP_TO).filter(n -> !returned.contains(key(n))))
                .containsExactly(-4, -1);
    }

    @Test
    void stops_growing_at_its_share_of_the_heap() {
        ReturnedKeys returned = new ReturnedKeys(START_MILLIS, 16 * 16 * 1_024);
        IntStream.range(0, 2_000).forEach(n -> returned.add(match(n, 1, true)));

        assertThat(IntStream.range(0, 2_000).filter(n -> returned.contains(key(n))))
                .hasSizeBetween(512, 1_024);
    }
}
