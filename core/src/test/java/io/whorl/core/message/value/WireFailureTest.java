package io.whorl.core.message.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.whorl.api.Outcome;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Failure.OverloadFailure;
import io.whorl.core.message.value.Failure.SizeFailure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WireFailureTest {
    @ParameterizedTest
    @EnumSource(FailureType.class)
    void every_type_of_failure_is_sent_as_it_was_received(FailureType kind) {
        WireFailure received = new WireFailure(kind, Outcome.UNKNOWN, 3, kind == FailureType.OVERLOADED ? 0 : 4, "why");

        assertThat(WireFailure.of(received.toFailure())).isEqualTo(received);
    }

    @Test
    void the_type_determines_what_the_numbers_mean() {
        assertThat(new WireFailure(FailureType.OVERLOADED, Outcome.NOT_APPLIED, 3, 1, "why").toFailure())
                .isEqualTo(new OverloadFailure(Outcome.NOT_APPLIED, 3, "why"));
        assertThat(new WireFailure(FailureType.VALUE_TOO_LARGE, Outcome.NOT_APPLIED, 12, 10, "why").toFailure())
                .isEqualTo(new SizeFailure(Outcome.NOT_APPLIED, 12, 10, "why"));
    }

    @Test
    void an_overload_cannot_be_created_without_a_retry_delay() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Failure.of(FailureType.OVERLOADED, Outcome.NOT_APPLIED, "why"))
                .withMessageContaining("has a record of its own");
    }
}
