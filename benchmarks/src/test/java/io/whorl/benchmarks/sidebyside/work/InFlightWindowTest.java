package io.whorl.benchmarks.sidebyside.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.support.Waits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class InFlightWindowTest {
    @Test
    void hands_out_each_slot_once() {
        InFlightWindow window = new InFlightWindow(16);
        Set<WindowSlot> slots = new HashSet<>();
        for (int i = 0; i < 16; i++) {
            slots.add(window.take());
        }
        assertThat(slots).hasSize(16);
    }

    @Test
    void reuses_slots_that_other_threads_release() throws Exception {
        InFlightWindow window = new InFlightWindow(64);
        ExecutorService completers = Executors.newFixedThreadPool(4);
        try {
            for (int i = 0; i < 100_000; i++) {
                WindowSlot slot = window.take();
                slot.begin(false, true);
                completers.execute(() -> slot.onComplete(null, null));
            }
            window.startDraining();
            List<Integer> numbers = new ArrayList<>();
            for (int i = 0; i < window.size(); i++) {
                WindowSlot slot = window.take();
                assertThat(slot.nanosIfCounted()).isNotNegative();
                numbers.add(slot.number());
            }
            assertThat(numbers).doesNotHaveDuplicates().hasSize(64);
        } finally {
            completers.shutdown();
            assertThat(completers.awaitTermination(Waits.LIMIT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
        }
    }
}
