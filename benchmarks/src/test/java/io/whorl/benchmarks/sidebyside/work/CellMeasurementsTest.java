package io.whorl.benchmarks.sidebyside.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import io.whorl.benchmarks.sidebyside.work.CellMeasurements.CellMetric;
import io.whorl.benchmarks.sidebyside.work.CellMeasurements.CellTotal;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class CellMeasurementsTest {
    private static CellMeasurements turn(int requests, double allocatedBytes, long latencyMicros) {
        Histogram latencies = CellMeasurements.newHistogram();
        latencies.recordValueWithCount(1_000 * latencyMicros, requests);
        return new CellMeasurements(
                Map.of(
                        CellTotal.REQUESTS, (double) requests,
                        CellTotal.SECONDS, 0.5,
                        CellTotal.ALLOCATED_BYTES, allocatedBytes,
                        CellTotal.BUSIEST_THREAD_SECONDS, 0.1,
                        CellTotal.NODE_SECONDS, 0.4,
                        CellTotal.COMPILER_SECONDS, 0.05),
                latencies);
    }

    @Test
    void turns_are_added_as_totals_and_not_averaged() {
        CellMeasurements sum = turn(90, 900, 100).plus(turn(10, 1_100, 5_000));
        assertThat(sum.get(CellMetric.THROUGHPUT)).isEqualTo(100);
        assertThat(sum.get(CellMetric.ALLOCATED)).isEqualTo(20);
        assertThat(sum.get(CellMetric.BUSIEST_THREAD)).isEqualTo(0.25);
        assertThat(sum.get(CellMetric.COMPILER)).isEqualTo(100);
        assertThat(sum.get(CellMetric.P50)).isCloseTo(100, within(1.0));
        assertThat(sum.get(CellMetric.P99)).isCloseTo(5_000, within(50.0));
    }

    @Test
    void a_stalled_turn_survives_serialization_and_lowers_the_throughput() {
        CellMeasurements stalled = CellMeasurements.parse(turn(0, 0, 1).toCsv());
        assertThat(stalled.get(CellMetric.P50)).isNaN();
        assertThat(stalled.get(CellMetric.MESSAGES)).isNaN();
        assertThat(stalled.plus(turn(100, 0, 1)).get(CellMetric.THROUGHPUT)).isEqualTo(100);
    }

    @Test
    void rejects_a_line_with_missing_values() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CellMeasurements.parse("1,2"))
                .withMessageEndingWith("but got: 1,2");
    }
}
