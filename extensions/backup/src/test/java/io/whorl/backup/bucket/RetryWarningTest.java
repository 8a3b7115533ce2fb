package io.whorl.backup.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RetryWarningTest {
    @Test
    void warns_at_once_and_then_twice_a_minute() {
        List<String> lines = new ArrayList<>();
        RetryWarning warning = new RetryWarning(lines::add);

        warning.onMissingQuorum(0);
        assertThat(lines).singleElement().asString().contains("quorum", "two minutes");

        for (int second = 0; second < 120; second++) {
            warning.onMissingQuorum(TimeUnit.SECONDS.toNanos(second));
        }
        assertThat(lines).hasSize(4);
    }
}
