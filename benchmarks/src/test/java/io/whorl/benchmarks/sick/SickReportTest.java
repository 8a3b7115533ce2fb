package io.whorl.benchmarks.sick;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.benchmarks.sick.FixedRateCalls.TimedCall;
import java.util.List;
import org.junit.jupiter.api.Test;

class SickReportTest {
    private final SickReport report = new SickReport();

    private void add(ProcessFault fault, TimedCall<PromisedCall> call) {
        report.add(new SickReport.FaultRun(fault, List.of(call), fault.isSickness(), 1, 60, 1));
    }

    @Test
    void a_promise_is_missed_only_if_the_median_run_misses_it() {
        for (int millis : List.of(10, 100, 900)) {
            add(ProcessFault.FROZEN, new TimedCall<>(PromisedCall.read("get"), 0, millis, false));
            add(ProcessFault.SLOW, new TimedCall<>(PromisedCall.read("get"), 0, 2 * millis, false));
        }

        assertThat(report.misses()).containsExactly("slow: S1 reads, p99 ms");
        assertThat(report.table()).contains("| frozen | 100 | 0 |");
    }

    @Test
    void a_write_may_fail_only_at_the_start_of_a_sickness() {
        add(ProcessFault.RESTART, new TimedCall<>(PromisedCall.write("put"), 10, 1, true));
        add(ProcessFault.FROZEN, new TimedCall<>(PromisedCall.write("put"), 10, 1, true));
        add(ProcessFault.HANGING_DISK, new TimedCall<>(PromisedCall.write("put"), 500, 1, true));

        assertThat(report.misses())
                .containsExactly("restart: S4 of those, unexcused", "hanging-disk: S4 of those, unexcused");
    }
}
