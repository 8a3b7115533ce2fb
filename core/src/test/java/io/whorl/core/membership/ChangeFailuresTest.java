package io.whorl.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Outcome;
import io.whorl.core.message.value.Failure;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Failure.GeneralFailure;
import io.whorl.core.message.value.Failure.OverloadFailure;
import org.junit.jupiter.api.Test;

class ChangeFailuresTest {
    private static final Failure OVERLOAD = new OverloadFailure(Outcome.NOT_APPLIED, 500_000_000, "full");

    @Test
    void an_overload_keeps_its_retry_delay_if_the_change_was_not_applied() {
        assertThat(ChangeFailures.withOutcome(Outcome.NOT_APPLIED, OVERLOAD)).isEqualTo(OVERLOAD);
    }

    @Test
    void the_retry_delay_of_an_overload_does_not_become_a_number_of_acknowledgements() {
        assertThat(ChangeFailures.withOutcome(Outcome.UNKNOWN, OVERLOAD))
                .isEqualTo(new GeneralFailure(FailureType.REPLICAS_FAILED, Outcome.UNKNOWN, 0, 1, "full"));
    }

    @Test
    void an_unavailable_quorum_keeps_its_numbers_if_the_change_may_have_been_applied() {
        Failure unavailable = new GeneralFailure(FailureType.QUORUM_UNAVAILABLE, Outcome.NOT_APPLIED, 1, 2, "down");

        assertThat(ChangeFailures.withOutcome(Outcome.UNKNOWN, unavailable))
                .isEqualTo(new GeneralFailure(FailureType.REPLICAS_FAILED, Outcome.UNKNOWN, 1, 2, "down"));
    }
}
