package io.whorl.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.console.ZoneLagFilter.LagSample;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ZoneLagFilterTest {
    private final ZoneLagFilter filter = new ZoneLagFilter();
    private long stored;

    private OptionalLong sample(int times, long lag, long batches) {
        for (int i = 0; i < times; i++) {
            stored += batches;
            filter.add(Map.of("member", new LagSample(Map.of("paris", lag), stored)));
        }
        return filter.backlog("paris", false);
    }

    @Test
    void the_writes_of_the_last_seconds_count_only_for_an_unreachable_zone() {
        assertThat(sample(100, 9, 20)).hasValue(0);
        assertThat(filter.backlog("paris", true)).hasValue(9);
        assertThat(filter.backlog("berlin", true)).isEmpty();
    }

    @Test
    void a_burst_becomes_a_backlog_when_it_lasts_and_ends_when_the_zone_has_caught_up() {
        sample(100, 0, 20);

        assertThat(sample(ZoneLagFilter.WINDOW_SAMPLES - 1, 5_000, 20)).hasValue(0);
        assertThat(sample(1, 5_000, 20)).hasValue(5_000);
        assertThat(sample(1, 9, 20)).hasValue(0);
    }

    @Test
    void one_write_that_an_idle_cluster_does_not_deliver_is_a_backlog() {
        assertThat(sample(100, 1, 0)).hasValue(1);
    }

    @Test
    void a_restart_of_the_member_is_no_backlog() {
        sample(100, 9, 20);
        stored = 0;

        assertThat(sample(1, 9, 20)).hasValue(0);
    }

    @Test
    void a_sample_has_the_batches_that_a_node_has_stored() {
        try (Whorl node = Whorl.builder().partitions(16).start()) {
            node.bucket("carts", Codec.utf8(), Codec.utf8()).put("alice", "book");

            assertThat(LagSample.of(node.metrics()).storedBatches()).isPositive();
        }
    }
}
