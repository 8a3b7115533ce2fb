package io.whorl.core.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.ring.ReplicaId;
import io.whorl.core.spi.Space;
import io.whorl.core.spi.WriteBatch;
import io.whorl.core.store.layout.ReplicaKeys;
import io.whorl.core.testing.TestStorage;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.RetiredIncarnations;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RangeContextsTest {
    private static final ReplicaId REPLICA = new ReplicaId(1, 0);
    private static final int KEYS = 10;
    private static final DotSet CONTEXT = DotSet.range(new Actor(1, 0, ActorRole.REPLICA), 1, 5);

    @Test
    void a_key_has_exactly_the_contexts_of_the_streams_that_covered_it_also_after_a_restart() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 50; round++) {
            TestStorage storage = new TestStorage();
            RangeContexts ranges = new RangeContexts(REPLICA, storage);
            DotSet[] expected = new DotSet[KEYS];
            Arrays.fill(expected, DotSet.empty());
            for (int page = 0; page < 5; page++) {
                int from = random.nextInt(KEYS);
                int to = random.nextInt(from, KEYS) + 1;
                DotSet context = DotSet.range(new Actor(random.nextInt(1, 4), 0, ActorRole.REPLICA), 1, 5);
                WriteBatch batch = new WriteBatch();
                ranges.add(
                        new RangeContexts.Range(key(from), to == KEYS ? null : key(to), context),
                        RetiredIncarnations.none(),
                        batch);
                storage.apply(batch);
                IntStream.range(from, to).forEach(key -> expected[key] = expected[key].join(context));
            }

            assertContexts(ranges, expected);
            ranges.recover();
            assertContexts(ranges, expected);
        }
    }

    @Test
    void a_range_excludes_the_key_after_which_it_begins_and_keeps_its_unsettled_rest() {
        RangeContexts ranges = new RangeContexts(REPLICA, new TestStorage());
        ranges.add(RangeContexts.Range.between(key(1), key(3), CONTEXT), RetiredIncarnations.none(), new WriteBatch());
        assertThat(coveredKeys(ranges)).containsExactly(2, 3);

        ranges.shortenFirst(key(2), new WriteBatch());
        assertThat(coveredKeys(ranges)).containsExactly(3);
    }

    @Test
    void a_new_stream_does_not_revive_the_ranges_that_another_release_has_invalidated() {
        TestStorage storage = new TestStorage();
        RangeContexts ranges = new RangeContexts(REPLICA, storage);
        for (int key : List.of(1, 5)) {
            storage.apply(new WriteBatch().delete(Space.META, ReplicaKeys.streamed(REPLICA)));
            ranges.recover();
            WriteBatch batch = new WriteBatch();
            ranges.add(new RangeContexts.Range(key(key), key(key + 1), CONTEXT), RetiredIncarnations.none(), batch);
            storage.apply(batch);
        }

        ranges.recover();

        assertThat(coveredKeys(ranges)).containsExactly(5);
    }

    private static IntStream coveredKeys(RangeContexts ranges) {
        return IntStream.range(0, KEYS)
                .filter(key -> !ranges.contextOf(key(key)).isEmpty());
    }

    private static void assertContexts(RangeContexts ranges, DotSet[] expected) {
        assertThat(IntStream.range(0, KEYS).mapToObj(key -> ranges.contextOf(key(key))))
                .containsExactly(expected);
    }

    private static byte[] key(int number) {
        return new byte[] {(byte) number};
    }
}
