package io.whorl.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WritePacerTest {
    @Test
    void a_writer_continues_once_compactions_have_caught_up() {
        AtomicInteger checks = new AtomicInteger();

        new WritePacer().holdWhile(() -> checks.incrementAndGet() < 2);

        assertThat(checks).hasValue(2);
    }

    @ParameterizedTest
    @CsvSource({"1, 100, 100, 0", "1, 0, 0, 0", "1, 200, 100, 40", "1, 200, 0, 500", "16, 200, 10, 500"})
    void slows_writes_as_far_as_the_backlog_exceeds_the_spare_space(long mb, long backlog, long spare, long millis) {
        assertThat(WritePacer.nanosFor(mb * 1_000_000, backlog, spare)).isEqualTo(millis * 1_000_000);
    }
}
