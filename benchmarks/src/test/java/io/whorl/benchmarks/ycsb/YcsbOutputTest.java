package io.whorl.benchmarks.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class YcsbOutputTest {
    private static YcsbOutput output(String throughput) {
        return YcsbOutput.parse("""
                Loading workload...
                [main] INFO a log line, with commas, 7
                [OVERALL], Throughput(ops/sec), %s
                [TOTAL_GC_TIME_%%], Time(%%), 0.5
                [READ], 99thPercentileLatency(us), 812
                [READ], Return=OK, 90
                [READ], Return=NOT_FOUND, 2
                [READ-FAILED], 99thPercentileLatency(us), 5000
                [UPDATE], AverageLatency(us), NaN
                [UPDATE], Return=OK, 10
                [UPDATE], Return=ERROR, 1
                """.formatted(throughput));
    }

    @Test
    void reads_the_measurements_among_other_lines() {
        YcsbOutput output = output("1.25E7");
        assertThat(output.throughput()).isEqualTo(1.25e7);
        assertThat(output.p99Micros("READ")).isEqualTo(812);
        assertThat(output.p99Micros("SCAN")).isNaN();
        assertThat(output.successes()).isEqualTo(100);
        assertThat(output.failures()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[READ], Return=OK, 1", "[OVERALL], Throughput(ops/sec), 9.0\n[READ], Return=ERROR, 9"})
    void rejects_the_output_of_a_client_that_failed(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> YcsbOutput.parse(text))
                .withMessageContaining("no successful operation");
    }

    @Test
    void the_report_lists_the_workloads_alphabetically_and_compares_with_the_last_store() {
        YcsbReport report = new YcsbReport(List.of("whorl", "hazelcast"));
        for (YcsbWorkload workload : List.of(YcsbWorkload.F, YcsbWorkload.D)) {
            report.add(workload, "hazelcast", output("200.0"));
            report.add(workload, "whorl", output("300.0"));
        }
        assertThat(report.text())
                .containsSubsequence(
                        "| D: ", "| whorl | 300 | 1.50 | 812 | - | 3 |", "| hazelcast | 200 | 1.00 |", "| F: ");
    }
}
