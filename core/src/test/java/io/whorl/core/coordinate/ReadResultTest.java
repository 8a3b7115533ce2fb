package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.BucketOptions;
import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.HybridTimestamp;
import io.whorl.core.version.Record;
import io.whorl.core.version.RetiredIncarnations;
import io.whorl.core.version.Sibling;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadResultTest {
    @Test
    void only_the_newest_of_equal_plain_puts_remains() {
        assertThat(withoutEqualPuts(put(3, 7), put(2, 8), put(1, 7))).containsExactly(put(3, 7), put(2, 8));
    }

    @Test
    void the_result_of_an_update_conflicts_with_an_equal_value() {
        assertThat(withoutEqualPuts(put(2, 7), update(1, 7))).hasSize(2);
        assertThat(withoutEqualPuts(update(2, 7), put(1, 7))).hasSize(2);
        assertThat(withoutEqualPuts(update(2, 7), update(1, 7))).hasSize(2);
    }

    @Test
    void withheld_values_do_not_count_as_equal() {
        assertThat(withoutEqualPuts(put(2, 7).withheld(), put(1, 8).withheld())).hasSize(2);
    }

    @Test
    void a_result_is_not_merged_with_a_record_from_after_a_retirement() {
        Sibling value = put(1, 7);
        Record later = new Record(
                List.of(), DotSet.ofRetired(7, RetiredIncarnations.none().with(7, List.of(1L))));

        assertThat(new ReadResult(List.of(value), DotSet.of(value.dot()))
                        .merge(later, BucketOptions.defaults(), () -> 0))
                .isEmpty();
    }

    private static List<Sibling> withoutEqualPuts(Sibling... newestFirst) {
        return new ReadResult(List.of(newestFirst), DotSet.empty()).withoutEqualPuts();
    }

    private static Sibling put(int time, int value) {
        return sibling(time, value, true);
    }

    private static Sibling update(int time, int value) {
        return sibling(time, value, false);
    }

    private static Sibling sibling(int time, int value, boolean isPlainPut) {
        long timestamp = HybridTimestamp.forValue(HybridTimestamp.of(time, 0), isPlainPut);
        return new Sibling(new Dot(new Actor(time, 0, ActorRole.REPLICA), 1), new byte[] {(byte) value}, timestamp, 0);
    }
}
