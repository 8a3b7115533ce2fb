package io.whorl.core.feature.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryReclaimerTest {
    @Test
    void only_the_longest_logs_are_cut() {
        long[] sizes = {1_000, 3, 400, 7};
        assertThat(MemoryReclaimer.commonLimit(sizes, 910)).isEqualTo(500);
        assertThat(MemoryReclaimer.commonLimit(sizes, 110)).isEqualTo(50);
        assertThat(MemoryReclaimer.commonLimit(sizes, 3)).isZero();
        assertThat(MemoryReclaimer.commonLimit(sizes, 1_410)).isEqualTo(Long.MAX_VALUE);
    }
}
