package io.whorl.internal.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.api.Outcome;
import io.whorl.api.WhorlException;
import io.whorl.core.message.value.Failure.FailureType;
import io.whorl.core.message.value.Failure.GeneralFailure;
import io.whorl.internal.request.FailureTranslator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateRetryPolicyTest extends UpdateStepFixture {
    @ParameterizedTest
    @CsvSource({"NOT_APPLIED, true", "UNKNOWN, false"})
    void an_update_is_repeated_only_if_it_was_not_applied(Outcome outcome, boolean isRepeated) {
        withBucket(() -> {
            UpdateRetryPolicy policy = new UpdateRetryPolicy(view.requests().platform(), view.writeNanos());
            WhorlException failure = FailureTranslator.exception(
                    new GeneralFailure(FailureType.REPLICAS_FAILED, outcome, 1, 2, "a replica has failed"));

            assertThat(policy.mayRetry(failure, view.requests())).isEqualTo(isRepeated);
        });
    }
}
