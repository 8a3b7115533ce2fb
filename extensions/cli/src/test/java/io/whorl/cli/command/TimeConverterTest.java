package io.whorl.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TimeConverterTest {
    @Test
    void a_number_alone_is_a_time_only_if_the_option_implies_a_unit() {
        assertThat(new TimeConverter.Seconds().convert("5")).hasSeconds(5);
        assertThat(new TimeConverter.Minutes().convert("5")).hasMinutes(5);
        assertThat(new TimeConverter.Minutes().convert("5s")).hasSeconds(5);
        assertThatThrownBy(() -> new TimeConverter().convert("5"))
                .hasMessageContaining("'5' is not a time; expected a time with its unit");
    }
}
