package io.whorl.internal.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.api.Codec;
import io.whorl.api.OverloadedException;
import io.whorl.core.coordinate.ReadResult;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.HybridClock;
import io.whorl.core.version.Sibling;
import io.whorl.internal.platform.Platform;
import io.whorl.internal.request.ScanMemory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReturnedKeysTest {
    private static final long START_MILLIS = 1_000_000;

    private static ScanMemory memory(long heapBytes) {
        return new ScanMemory(Platform.system(), heapBytes);
    }

    /** Returns a pass whose table takes 128 KiB. */
    private static ReturnedKeys pass(ScanMemory memory) {
        ReturnedKeys returned = new ReturnedKeys(START_MILLIS, memory);
        returned.addAll(
                IntStream.range(0, 5_000).mapToObj(n -> match(n, 1, false)).toList());
        return returned;
    }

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
        ReturnedKeys returned = new ReturnedKeys(START_MILLIS, memory(64 << 20));
        IntStream.range(0, ReturnedKeys.ALL_KEYS_UP_TO).forEach(n -> returned.add(match(n, 1, false)));

        returned.add(match(-1, START_MILLIS - 1, false));
        returned.add(match(-2, START_MILLIS, false));
        returned.add(match(-3, 1, true));

        assertThat(IntStream.range(-4, ReturnedKeys.ALL_KEYS_UP_TO).filter(n -> !returned.contains(key(n))))
                .containsExactly(-4, -1);
    }

    @Test
    void stops_growing_at_its_share_of_the_heap() {
        ReturnedKeys returned = new ReturnedKeys(START_MILLIS, memory(8 * 16 * 1_024));
        IntStream.range(0, 2_000).forEach(n -> returned.add(match(n, 1, true)));

        assertThat(IntStream.range(0, 2_000).filter(n -> returned.contains(key(n))))
                .hasSizeBetween(512, 1_024);
    }

    @Test
    void passes_share_one_limit_at_which_the_idlest_forgets_its_keys() {
        ScanMemory memory = memory(1 << 20);
        ReturnedKeys busy = pass(memory);
        ReturnedKeys idle = pass(memory);
        busy.addAll(List.of());

        ReturnedKeys latest = pass(memory);

        assertThat(List.of(busy, idle, latest))
                .map(pass -> pass.contains(key(0)))
                .containsExactly(true, false, true);

        latest.release();
        pass(memory);
        assertThat(busy.contains(key(0))).isTrue();
    }

    @Test
    void a_pass_without_memory_fails_only_for_a_key_that_it_may_have_returned() {
        ReturnedKeys returned = pass(memory(256 << 10));

        returned.requireNoRepetition(List.of(match(-1, START_MILLIS - 1, false)));

        assertThatThrownBy(() -> returned.requireNoRepetition(List.of(match(0, START_MILLIS, false))))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("raise -Xmx");
    }
}
