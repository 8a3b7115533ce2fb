package io.whorl.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.message.value.Callback;
import io.whorl.core.message.value.Failure;
import io.whorl.core.meter.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AsyncHeapLimitTest {
    private static final long HEAP_BYTES = 60 << 20;

    private final AsyncHeapLimit limit = new AsyncHeapLimit(new MemoryAccount(HEAP_BYTES));
    private final List<Object> outcomes = new ArrayList<>();
    private final Callback<String> caller = new Callback<>() {
        @Override
        public void onSuccess(String result) {
            outcomes.add(result);
        }

        @Override
        public void onFailure(Failure failure) {
            outcomes.add(failure);
        }
    };

    private List<Callback<String>> reserveAll(long size) {
        List<Callback<String>> accepted = new ArrayList<>();
        for (Callback<String> next = limit.tryReserve(size, caller);
                next != null;
                next = limit.tryReserve(size, caller)) {
            accepted.add(next);
        }
        return accepted;
    }

    @Test
    void a_small_heap_holds_a_burst_of_small_requests_but_no_flood() {
        assertThat(reserveAll(120)).hasSizeBetween(10_000, 20_000);
        assertThat(limit.failure().detail()).contains("requests that are queued or in flight");
    }

    @Test
    void a_success_and_a_failure_each_make_room_for_another_request() {
        List<Callback<String>> accepted = reserveAll(4_000);

        Failure failure = limit.failure();
        accepted.get(0).onSuccess("stored");
        accepted.get(1).onFailure(failure);

        assertThat(outcomes).containsExactly("stored", failure);
        assertThat(reserveAll(4_000)).hasSize(2);
    }

    @Test
    void a_single_request_may_exceed_the_limit() {
        assertThat(reserveAll(HEAP_BYTES / 4)).hasSize(1);
    }
}
