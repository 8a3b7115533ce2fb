package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.storage.directory.DiskBudget;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskBudgetTest {
    @ParameterizedTest
    @ValueSource(longs = {64L << 20, 1L << 30, 20L << 30})
    void writes_wait_only_well_after_level_0_is_due_but_before_it_outgrows_the_reserve(long volumeBytes) {
        DiskBudget disk = new DiskBudget(volumeBytes);
        long bothLevelsFull = 2 * TieringPolicy.of(64 << 20, disk).maxBytes();

        assertThat(disk.maxLevelZeroStepBytes())
                .isGreaterThan(bothLevelsFull + 2 * disk.maxWriteBufferBytes())
                .isLessThan(disk.reserveBytes() - disk.maxDeleteFloorBytes() - disk.maxWalBytes());
    }
}
