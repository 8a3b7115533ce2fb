package io.whorl.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerErrorLogTest {
    private final PeerErrorLog log = new PeerErrorLog();

    private long warnings(int distinctErrors, int minute) {
        long nanos = Duration.ofMinutes(minute).toNanos();
        return IntStream.range(0, distinctErrors)
                .filter(error -> log.shouldWarn("error " + error, nanos))
                .count();
    }

    @Test
    void warns_of_a_repeated_error_once() {
        assertThat(warnings(3, 0)).isEqualTo(3);
        assertThat(warnings(3, 600)).isZero();
    }

    @Test
    void warns_again_an_hour_after_a_flood() {
        assertThat(warnings(2_000, 0)).isEqualTo(1_000);
        assertThat(warnings(2_000, 59)).isZero();
        assertThat(warnings(2_000, 60)).isEqualTo(1_000);
    }
}
