package io.whorl.core.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.version.Actor;
import io.whorl.core.version.ActorRole;
import io.whorl.core.version.Dot;
import io.whorl.core.version.DotSet;
import io.whorl.core.version.HybridTimestamp;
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
