package io.whorl.core.meter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryAccountTest {
    private static final long MIB = 1 << 20;

    private long storeBytes;
    private final MemoryAccount account = new MemoryAccount(160 * MIB, () -> storeBytes);

    @Test
    void waiting_calls_leave_room_for_the_requests_of_the_running_one() {
        while (account.admitsCall(MemoryAccount.REQUEST_BYTES)) {
            account.charge(MemoryAccount.REQUEST_BYTES);
        }

        assertThat(account.admitsResult(MIB)).isTrue();
        assertThat(account.admitsRequest(MIB)).isTrue();
    }

    @Test
    void each_use_gets_what_the_others_leave_of_three_quarters_of_the_heap() {
        storeBytes = 30 * MIB;
        account.addViewBytes(60 * MIB);
        account.setCaches(() -> 5 * MIB, () -> {});

        assertThat(account.maxRequestBytes()).isEqualTo(25 * MIB);
        account.charge(22 * MIB);
        assertThat(account.maxCacheBytes()).isEqualTo(8 * MIB);
    }

    @Test
    void limits_that_the_application_has_raised_leave_room_for_the_rest() {
        storeBytes = 140 * MIB;
        assertThat(account.bytesLeftForViews()).isEqualTo(30 * MIB);

        account.addViewBytes(100 * MIB);
        assertThat(account.maxRequestBytes()).isEqualTo(10 * MIB);
        assertThat(account.maxCacheBytes()).isZero();
    }

    @Test
    void reads_stop_first_then_results_then_large_requests_and_small_ones_last() {
        List<String> admitted = new ArrayList<>();
        for (long mib : new long[] {19, 21, 30, 35, 40}) {
            account.charge(mib * MIB);
            admitted.add((account.admitsRead() ? "read " : "")
                    + (account.admitsResult(MIB) ? "result " : "")
                    + (account.admitsRequest(MIB) ? "large " : "")
                    + (account.admitsRequest(100) ? "small" : ""));
            account.release(mib * MIB);
        }

        assertThat(admitted)
                .containsExactly("read result large small", "result large small", "large small", "small", "");
    }
}
