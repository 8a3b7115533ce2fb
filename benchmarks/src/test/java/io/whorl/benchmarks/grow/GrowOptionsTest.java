package io.whorl.benchmarks.grow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrowOptionsTest {
    @Test
    void runs_every_phase_by_default() {
        assertThat(GrowOptions.parse().phases()).containsOnly(GrowPhase.values());
    }

    @Test
    void keeps_the_order_and_the_repetitions_of_phases() {
        assertThat(GrowOptions.parse("--phases", "idle-join,leave,idle-join").phases())
                .containsExactly(GrowPhase.IDLE_JOIN, GrowPhase.LEAVE, GrowPhase.IDLE_JOIN);
    }

    @Test
    void derives_the_number_of_keys_from_sizes_above_two_gigabytes() {
        assertThat(GrowOptions.parse("--mb", "5000").keys()).isEqualTo(5_000_000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--phases | jion | but was 'jion'",
                "--phases | join,leave,leave | needs an earlier join",
                "--phases | join,count,disk | must directly follow",
                "--mb | 0 | but result in 0",
                "--value | 0 | --value must be at least 8"
            })
    void rejects_an_invalid_option(String name, String value, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GrowOptions.parse(name, value))
                .withMessageContaining(reason);
    }
}
