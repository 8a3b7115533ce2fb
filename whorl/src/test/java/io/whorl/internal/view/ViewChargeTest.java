package io.whorl.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.meter.MemoryAccount;
import org.junit.jupiter.api.Test;

class ViewChargeTest {
    @Test
    void a_small_view_fits_beside_one_that_fills_the_account() {
        MemoryAccount memory = new MemoryAccount(64 << 20);
        new ViewCharge(memory, Long.MAX_VALUE, true).set(50 << 20);

        assertThat(new ViewCharge(memory, 16 << 20, false).maxBytes()).isEqualTo(1 << 20);
    }
}
