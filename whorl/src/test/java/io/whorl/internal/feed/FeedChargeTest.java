package io.whorl.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.meter.MemoryAccount;
import org.junit.jupiter.api.Test;

class FeedChargeTest {
    private final MemoryAccount memory = new MemoryAccount(8 << 20);

    @Test
    void a_feed_gets_one_result_at_a_time_until_a_stuck_feed_is_closed() {
        FeedCharge stuck = new FeedCharge(memory);
        FeedCharge other = new FeedCharge(memory);
        assertThat(stuck.tryAddResult(1 << 20)).isTrue();
        assertThat(other.tryAddResult(100_000)).isTrue();
        assertThat(other.tryAddResult(100_000)).isFalse();

        stuck.close();
        stuck.removeResult(1 << 20);

        assertThat(other.tryAddResult(100_000)).isTrue();
        assertThat(memory.changes.bytes()).isEqualTo(200_000);
    }
}
