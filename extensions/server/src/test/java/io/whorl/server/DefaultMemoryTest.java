package io.whorl.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultMemoryTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a quarter of the machine     | 8192  | 4096  | 1 | 2048
            a small heap                 | 65536 | 1000  | 1 | 800
            the requests of many lanes   | 65536 | 19000 | 8 | 4000
            little space beside the heap | 4096  | 3500  | 1 | 446
            no space beside the heap     | 2048  | 2048  | 1 | 256
            a tiny container             | 256   | 128   | 1 | 64
            """)
    void the_budget_in_mebibytes_is_limited_by(String limit, long machine, long heap, int lanes, long budget) {
        assertThat(DefaultMemory.of(machine * MIB, heap * MIB, lanes)).as(limit).isEqualTo(budget * MIB);
    }

    @Test
    void the_jvm_reports_the_size_of_the_machine() {
        assertThat(DefaultMemory.ofThisProcess(1).orElseThrow()).isGreaterThanOrEqualTo(64 * MIB);
    }
}
